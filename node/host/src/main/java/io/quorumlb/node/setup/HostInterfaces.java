package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.network.Route;
import io.quorumlb.linux.network.Routes;
import io.quorumlb.net.InterfacePrefix;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The host's interfaces, with their stacking, addresses and default routes.
 *
 * @param above the upper devices of each interface, such as its VLANs and the bond or bridge that it belongs to
 * @param addresses the addresses of each interface
 * @param defaultRoutes the interfaces that carry a default route
 */
record HostInterfaces(
        SortedMap<String, SortedSet<String>> above,
        SortedMap<String, SortedSet<InterfacePrefix>> addresses,
        SortedSet<String> defaultRoutes) {
    private static final Path INTERFACES = Path.of("/sys/class/net");
    private static final String UPPER = "upper_";

    HostInterfaces {
        above = Collections.unmodifiableSortedMap(new TreeMap<>(above));
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        defaultRoutes = Collections.unmodifiableSortedSet(new TreeSet<>(defaultRoutes));
    }

    /** Returns true if the interface exists. */
    static boolean has(String name) {
        return Files.exists(INTERFACES.resolve(name));
    }

    static HostInterfaces read() throws IOException, LinuxException {
        SortedMap<String, SortedSet<String>> above = new TreeMap<>();
        SortedMap<String, SortedSet<InterfacePrefix>> addresses = new TreeMap<>();
        for (Path directory : list(INTERFACES, "*")) {
            // The directory also holds a few plain files.
            if (Files.isDirectory(directory)) {
                String name = directory.getFileName().toString();
                SortedSet<String> uppers = new TreeSet<>();
                list(directory, UPPER + "*")
                        .forEach(upper ->
                                uppers.add(upper.getFileName().toString().substring(UPPER.length())));
                above.put(name, uppers);
                addresses.put(name, InterfaceAddresses.read(name));
            }
        }
        SortedSet<String> defaultRoutes = new TreeSet<>();
        Routes.read().stream()
                .filter(route -> route.destination().length() == 0)
                .map(Route::interfaceName)
                .forEach(defaultRoutes::add);
        return new HostInterfaces(above, addresses, defaultRoutes);
    }

    private static List<Path> list(Path directory, String pattern) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, pattern)) {
            SortedSet<Path> sorted = new TreeSet<>();
            found.forEach(sorted::add);
            return List.copyOf(sorted);
        }
    }

    /** Returns the interface, followed by all devices stacked on it. */
    List<String> withUpperDevices(String name) {
        var found = new ArrayList<>(List.of(name));
        for (int i = 0; i < found.size(); i++) {
            for (String upper : above.getOrDefault(found.get(i), new TreeSet<>())) {
                if (!found.contains(upper)) {
                    found.add(upper);
                }
            }
        }
        return found;
    }
}
