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

/** The tasks that revert a setup, derived from its records in the switch's database. */
final class UndoTasks {
    private final NetworkSettings settings;
    private final SwitchConfiguration configuration;

    UndoTasks(NetworkSettings settings, SwitchConfiguration configuration) {
        this.settings = settings;
        this.configuration = configuration;
    }

    /** Returns the tasks that revert everything. */
    List<Task> all() {
        List<Task> tasks = new ArrayList<>(ports(List.of()));
        tasks.add(new Task("the ingress guard is removed", () -> !IngressGuard.loaded(), IngressGuard::remove));
        SwitchLayout layout = configuration.layout();
        if (layout.bridge()
                .filter(found -> found.notes().containsKey(SwitchTasks.MADE))
                .isPresent()) {
            tasks.add(new Task(
                    "bridge %s is removed".formatted(settings.bridge()),
                    () -> configuration.layout().bridge().isEmpty(),
                    this::removeBridge));
        }
        if (layout.notes().containsKey(SwitchTasks.SETTINGS)) {
            tasks.add(new Task(
                    "the switch's thread counts are back to their defaults",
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
                    "bridge %s was not removed: it has ports that setup did not add: %s. To remove it: ovs-vsctl del-br %s"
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

    /** Returns the tasks that release every port that setup changed, except the given ones. */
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
        String fate = notes.made() ? "is removed from %s".formatted(settings.bridge()) : "is restored";
        List<String> back = notes.had().stream()
                .filter(address -> address.address().routable())
                .map(InterfacePrefix::toString)
                .toList();
        return "%s %s%s"
                .formatted(name, fate, back.isEmpty() ? "" : ", and has %s again".formatted(String.join(", ", back)));
    }

    /**
     * Removes the undo record last, so that an interrupted run can be repeated. An internal interface disappears with
     * its port.
     */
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
