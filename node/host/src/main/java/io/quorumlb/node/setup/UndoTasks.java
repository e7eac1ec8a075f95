package io.quorumlb.node.setup;

import io.quorumlb.linux.IngressGuard;
import io.quorumlb.linux.InterfaceAddresses;
import io.quorumlb.linux.LinkSettings;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Offload;
import io.quorumlb.linux.Route;
import io.quorumlb.linux.Routes;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.ovs.ovsdb.DatabaseChange;
import io.quorumlb.ovs.ovsdb.SwitchLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Takes back what setup has done, by the notes that it left in the switch's database. */
final class UndoTasks {
    private final NetworkSettings settings;
    private final SwitchConfiguration configuration;

    UndoTasks(NetworkSettings settings, SwitchConfiguration configuration) {
        this.settings = settings;
        this.configuration = configuration;
    }

    /** Returns what takes back everything. */
    List<Task> all() {
        List<Task> tasks = new ArrayList<>(ports(List.of()));
        tasks.add(new Task("the ingress guard is gone", () -> !IngressGuard.loaded(), IngressGuard::remove));
        SwitchLayout layout = configuration.layout();
        if (layout.bridge()
                .filter(found -> found.notes().containsKey(SwitchTasks.MADE))
                .isPresent()) {
            tasks.add(new Task(
                    "bridge %s is gone".formatted(settings.bridge()),
                    () -> configuration.layout().bridge().isEmpty(),
                    this::removeBridge));
        }
        if (layout.notes().containsKey(SwitchTasks.SETTINGS)) {
            tasks.add(new Task(
                    "the switch chooses its number of threads by itself",
                    () -> !configuration.layout().notes().containsKey(SwitchTasks.SETTINGS),
                    this::removeSettings));
        }
        return tasks;
    }

    private void removeBridge() throws IOException {
        List<String> others = configuration.layout().bridge().orElseThrow().ports().keySet().stream()
                .filter(port -> !port.equals(settings.bridge()))
                .toList();
        if (!others.isEmpty()) {
            throw new IOException(
                    "bridge %s stays: somebody else has given it the ports %s. 'ovs-vsctl del-br %s' removes it"
                            .formatted(settings.bridge(), String.join(", ", others), settings.bridge()));
        }
        configuration.change(new DatabaseChange.RemoveBridge());
    }

    private void removeSettings() throws IOException {
        List<DatabaseChange> changes = new ArrayList<>();
        Arrays.stream(configuration
                        .layout()
                        .notes()
                        .getOrDefault(SwitchTasks.SETTINGS, "")
                        .split(" ", -1))
                .filter(name -> !name.isEmpty())
                .forEach(name -> changes.add(new DatabaseChange.Unconfigure(name)));
        changes.add(new DatabaseChange.ForgetSwitch(SwitchTasks.SETTINGS));
        configuration.change(changes.toArray(DatabaseChange[]::new));
    }

    /** Returns what gives back every port that setup has touched, but for those that are wanted. */
    List<Task> ports(Collection<String> wanted) {
        SortedMap<String, PortNotes> touched = new TreeMap<>();
        configuration
                .layout()
                .bridge()
                .ifPresent(bridge ->
                        bridge.ports().forEach((name, port) -> touched.put(name, PortNotes.of(port.notes()))));
        List<Task> tasks = new ArrayList<>();
        touched.forEach((name, notes) -> {
            if (!notes.none() && !wanted.contains(name)) {
                tasks.add(new Task(
                        sentence(name, notes), () -> configuration.notes(name).none(), () -> giveBack(name)));
            }
        });
        return tasks;
    }

    private String sentence(String name, PortNotes notes) {
        String fate = notes.made() ? "is no port of %s any more".formatted(settings.bridge()) : "is as it was before";
        List<String> back = notes.had().stream()
                .filter(address -> address.address().routable())
                .map(InterfacePrefix::toString)
                .toList();
        return "%s %s%s"
                .formatted(name, fate, back.isEmpty() ? "" : ", and has %s again".formatted(String.join(", ", back)));
    }

    /** The notes go last: who is stopped before that begins again. An interface that the switch has made goes with its port. */
    private void giveBack(String name) throws IOException, LinuxException {
        PortNotes notes = configuration.notes(name);
        if (Machine.has(name)) {
            restore(name, notes);
        }
        configuration.change(
                notes.made()
                        ? new DatabaseChange.RemovePort(name)
                        : new DatabaseChange.ForgetPort(
                                name, new TreeSet<>(notes.texts().keySet())));
    }

    private static void restore(String name, PortNotes notes) throws LinuxException {
        for (InterfacePrefix address : notes.given()) {
            InterfaceAddresses.remove(name, address);
        }
        for (Offload offload : notes.offloads()) {
            offload.set(name, true);
        }
        if (notes.linkLocal()) {
            LinkSettings.setMakesLinkLocal(name, true);
        }
        for (InterfacePrefix address : notes.had()) {
            InterfaceAddresses.add(name, address);
        }
        if (notes.down()) {
            LinkSettings.setUp(name, false);
        } else {
            for (Route route : notes.routes(name)) {
                Routes.add(route);
            }
        }
    }
}
