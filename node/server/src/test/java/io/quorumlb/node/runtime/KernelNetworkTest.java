package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.testing.Prerequisites;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KernelNetworkTest {
    private static final String LINK = "qlb-edge0";

    @Test
    void missingInterfacesAreOmitted() {
        NetworkView view = new KernelNetwork(List.of("qlb-absent0")).get().orElseThrow();
        assertTrue(view.interfaces().isEmpty());
        assertTrue(view.neighbours().isEmpty());
    }

    @Test
    void interfaceWithoutAMacAddressIsUnusable() {
        assertTrue(new KernelNetwork(List.of("lo"))
                .get()
                .orElseThrow()
                .interfaces()
                .isEmpty());
    }

    @Test
    @Tag("system")
    void joinsAndLeavesGroupsForOthersAndLeavesTheRestAlone() throws Exception {
        Prerequisites.root();
        assumeTrue(ip("link", "add", LINK, "type", "bridge"), "needs the right to make an interface");
        try {
            ip("link", "set", LINK, "up");
            ip("address", "add", "192.0.2.11/24", "dev", LINK);
            ip("-6", "address", "add", "ff02::1234/128", "dev", LINK, "autojoin");
            var kernel = new KernelNetwork(List.of(LINK));
            for (String wanted :
                    List.of("ff02::1:ff00:251 ff02::1:ff00:253", "ff02::1:ff00:252 ff02::1:ff00:253", "")) {
                SortedSet<Ipv6Address> groups = Stream.of(wanted.split(" ", -1))
                        .filter(text -> !text.isEmpty())
                        .map(text -> (Ipv6Address) IpAddress.parse(text))
                        .collect(Collectors.toCollection(TreeSet::new));
                kernel.join(new NodeEffect.JoinGroups(LINK, groups));
                InterfaceAddress own = Optional.ofNullable(
                                kernel.get().orElseThrow().interfaces().get(LINK))
                        .orElseThrow();
                assertEquals(groups, own.groups());
                assertTrue(own.addresses().stream()
                        .noneMatch(address -> address.toString().startsWith("ff")));
                String member = Files.readString(Path.of("/proc/net/igmp6"));
                groups.forEach(group -> assertTrue(
                        member.lines().anyMatch(line -> line.contains(LINK) && line.contains(hex(group))), member));
                assertTrue(
                        member.lines().anyMatch(line -> line.contains(LINK) && line.contains("00001234")),
                        "a group that an operator joined stays");
            }
        } finally {
            ip("link", "del", LINK);
        }
    }

    private static String hex(Ipv6Address address) {
        return "%016x%016x".formatted(address.high(), address.low());
    }

    @Test
    @Tag("system")
    void readsAddressMacAndNeighbours() throws Exception {
        Prerequisites.root();
        assumeTrue(ip("link", "add", LINK, "type", "bridge"), "needs the right to make an interface");
        try {
            ip("link", "set", LINK, "address", "02:00:0a:14:00:fe", "up");
            ip("address", "add", "192.0.2.11/24", "dev", LINK);
            ip("-6", "address", "add", "2001:db8::11/64", "nodad", "dev", LINK);
            // The kernel gives a link-local address of its own accord, but only once the link has a carrier.
            ip("-6", "address", "replace", "fe80::aff:fe14:fe/64", "nodad", "dev", LINK);
            ip("neighbour", "add", "2001:db8::2", "lladdr", "02:00:0a:14:00:06", "dev", LINK, "nud", "permanent");
            ip("neighbour", "add", "192.0.2.2", "lladdr", "02:00:0a:14:00:02", "dev", LINK, "nud", "permanent");

            NetworkView view = new KernelNetwork(List.of(LINK)).get().orElseThrow();

            InterfaceAddress link =
                    Optional.ofNullable(view.interfaces().get(LINK)).orElseThrow();
            assertEquals(MacAddress.parse("02:00:0a:14:00:fe"), link.mac());
            assertEquals(
                    List.of("192.0.2.11", "2001:db8::11", "fe80::aff:fe14:fe"),
                    link.addresses().stream().map(IpAddress::toString).toList());
            SortedMap<IpAddress, MacAddress> neighbours = view.neighbours().getOrDefault(LINK, new TreeMap<>());
            assertEquals(MacAddress.parse("02:00:0a:14:00:02"), neighbours.get(IpAddress.parse("192.0.2.2")));
            assertEquals(MacAddress.parse("02:00:0a:14:00:06"), neighbours.get(IpAddress.parse("2001:db8::2")));
        } finally {
            ip("link", "delete", LINK);
        }
    }

    /** In a network and with a limit of files of its own: prints what was read with so many files left. */
    @Test
    @Tag("system")
    void withoutAFreeFileTheNetworkIsUnknownAndNeverWithoutIpv6() throws Exception {
        Prerequisites.root();
        String network = "ip link add %s type bridge; ip link set %s up; ip address add 192.0.2.11/24 dev %s; "
                        .formatted(LINK, LINK, LINK)
                + "ip address add 2001:db8::11/64 dev %s nodad; exec \"$@\"".formatted(LINK);
        Process process = new ProcessBuilder(
                        "unshare",
                        "-n",
                        "prlimit",
                        "--nofile=256:256",
                        "sh",
                        "-ec",
                        network,
                        "network",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        AtTheFileLimit.class.getName())
                .redirectErrorStream(true)
                .start();
        List<String> seen = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                .lines()
                .filter(line -> line.startsWith("seen "))
                .toList();
        assertEquals("seen nothing", seen.getFirst(), seen::toString);
        assertEquals("seen [192.0.2.11, 2001:db8::11]", seen.getLast(), seen::toString);
        assertEquals(2, seen.stream().distinct().count(), seen::toString);
    }

    /** The program of the test above. */
    static final class AtTheFileLimit {
        private static final int FREE_MAX = 8;

        private AtTheFileLimit() {}

        public static void main(String[] arguments) throws IOException {
            var lines = new ArrayList<>(List.of(seen()));
            lines.clear();
            var files = new ArrayList<FileInputStream>();
            try {
                while (true) {
                    files.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException _) {
                // No more: that was wanted.
            }
            for (int free = 0; free < FREE_MAX; free++) {
                lines.add(seen());
                files.removeLast().close();
            }
            for (FileInputStream file : files) {
                file.close();
            }
            lines.forEach(System.out::println);
        }

        /** Uses a new reader, because one that knows of no change reads nothing. */
        private static String seen() {
            // The absent interface loads the classes for errors while their files can still be opened.
            try (var kernel = new KernelNetwork(List.of(LINK, "qlb-absent0"))) {
                return seen(kernel);
            }
        }

        private static String seen(KernelNetwork kernel) {
            return "seen "
                    + kernel.get()
                            .map(view -> Optional.ofNullable(view.interfaces().get(LINK)).stream()
                                    .flatMap(own -> own.addresses().stream())
                                    .filter(IpAddress::routable)
                                    .toList()
                                    .toString())
                            .orElse("nothing");
        }
    }

    private static boolean ip(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }
}
