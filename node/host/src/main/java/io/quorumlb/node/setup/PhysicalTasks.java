package io.quorumlb.node.setup;

import io.quorumlb.linux.InterfaceAddresses;
import io.quorumlb.linux.LinkSettings;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Offload;
import io.quorumlb.linux.Route;
import io.quorumlb.linux.Routes;
import io.quorumlb.net.InterfacePrefix;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The tasks that prepare a physical interface for the bridge. Each records the previous state first. */
final class PhysicalTasks {
    private final NetworkSettings settings;
    private final SwitchConfiguration configuration;

    PhysicalTasks(NetworkSettings settings, SwitchConfiguration configuration) {
        this.settings = settings;
        this.configuration = configuration;
    }

    List<Task> of(NetworkLink link) {
        String name = link.physical();
        List<Task> tasks = new ArrayList<>();
        tasks.add(new Task(
                "%s has no addresses%s".formatted(name, leaving(name)),
                () -> InterfaceAddresses.read(name).isEmpty() && !LinkSettings.makesLinkLocal(name),
                () -> takeAddresses(name)));
        if (settings.kernelListens()) {
            tasks.add(new Task(
                    "%s has receive and checksum offloads off".formatted(name),
                    () -> on(name).isEmpty(),
                    () -> turnOff(configuration, name)));
        }
        tasks.add(new Task("%s is up".formatted(name), () -> LinkSettings.up(name), () -> switchOn(name)));
        return tasks;
    }

    /** Lists the addresses that will be removed, if the interface exists yet. */
    private static String leaving(String name) {
        try {
            List<String> routable = InterfaceAddresses.read(name).stream()
                    .filter(address -> address.address().routable())
                    .map(InterfacePrefix::toString)
                    .toList();
            return routable.isEmpty() ? "" : " (removes %s; --undo restores it)".formatted(String.join(", ", routable));
        } catch (LinuxException _) {
            return "";
        }
    }

    private void takeAddresses(String name) throws IOException, LinuxException {
        var present = InterfaceAddresses.read(name);
        List<Route> routes = Routes.read().stream()
                .filter(route ->
                        route.interfaceName().equals(name) && route.gateway().isPresent())
                .toList();
        PortNotes notes = configuration.notes(name).withHad(present).withRoutes(routes);
        boolean makesLinkLocal = LinkSettings.makesLinkLocal(name);
        configuration.note(name, makesLinkLocal ? notes.withLinkLocal() : notes);
        if (makesLinkLocal) {
            LinkSettings.setMakesLinkLocal(name, false);
        }
        for (InterfacePrefix address : present) {
            InterfaceAddresses.remove(name, address);
        }
    }

    private void switchOn(String name) throws IOException, LinuxException {
        configuration.note(name, configuration.notes(name).withDown());
        LinkSettings.setUp(name, true);
    }

    /** Returns the active offloads, except those that are fixed on: the node can start with these, and doctor reports them. */
    static List<Offload> on(String name) throws LinuxException {
        List<Offload> found = new ArrayList<>();
        if (Offload.TX_CHECKSUMS.on(name)) {
            found.add(Offload.TX_CHECKSUMS);
        }
        Offload.activeOnReceive(name).forEach((offload, state) -> {
            if (state == Offload.State.ON) {
                found.add(offload);
            }
        });
        return found;
    }

    /** Turns the offloads off. */
    static void turnOff(SwitchConfiguration configuration, String name) throws IOException, LinuxException {
        List<Offload> present = on(name);
        configuration.note(name, configuration.notes(name).withOffloads(present));
        for (Offload offload : present) {
            offload.set(name, false);
        }
    }
}
