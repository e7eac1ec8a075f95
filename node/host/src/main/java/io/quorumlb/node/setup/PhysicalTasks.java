package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.network.LinkSettings;
import io.quorumlb.linux.network.Offload;
import io.quorumlb.linux.network.Route;
import io.quorumlb.linux.network.Routes;
import io.quorumlb.net.InterfacePrefix;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The tasks that prepare a physical interface for the bridge. Each records the previous state first. */
final class PhysicalTasks {
    private final NetworkSettings settings;
    private final OvsdbSession configuration;

    PhysicalTasks(NetworkSettings settings, OvsdbSession configuration) {
        this.settings = settings;
        this.configuration = configuration;
    }

    List<SetupTask> of(NetworkLink link) {
        String name = link.physical();
        List<SetupTask> tasks = new ArrayList<>();
        tasks.add(new SetupTask(
                "%s has no addresses%s".formatted(name, removalNotice(name)),
                () -> InterfaceAddresses.read(name).isEmpty() && !LinkSettings.generatesLinkLocal(name),
                () -> removeAddresses(name)));
        if (settings.hostSeesFrames()) {
            tasks.add(new SetupTask(
                    "%s has receive and checksum offloads off".formatted(name),
                    () -> activeOffloads(name).isEmpty(),
                    () -> turnOff(configuration, name)));
        }
        tasks.add(new SetupTask("%s is up".formatted(name), () -> LinkSettings.isUp(name), () -> bringUp(name)));
        return tasks;
    }

    /** Lists the addresses that will be removed, if the interface exists yet. */
    private static String removalNotice(String name) {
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

    private void removeAddresses(String name) throws IOException, LinuxException {
        var present = InterfaceAddresses.read(name);
        List<Route> routes = Routes.read().stream()
                .filter(route ->
                        route.interfaceName().equals(name) && route.gateway().isPresent())
                .toList();
        PortUndoRecord notes =
                configuration.undoRecord(name).withOriginalAddresses(present).withRoutes(routes);
        boolean makesLinkLocal = LinkSettings.generatesLinkLocal(name);
        configuration.saveUndoRecord(name, makesLinkLocal ? notes.withLinkLocal() : notes);
        if (makesLinkLocal) {
            LinkSettings.setGeneratesLinkLocal(name, false);
        }
        for (InterfacePrefix address : present) {
            InterfaceAddresses.remove(name, address);
        }
    }

    private void bringUp(String name) throws IOException, LinuxException {
        configuration.saveUndoRecord(name, configuration.undoRecord(name).withDown());
        LinkSettings.setUp(name, true);
    }

    /**
     * Returns the active offloads, except those that are fixed on: the node can start with these, and doctor reports
     * them.
     */
    static List<Offload> activeOffloads(String name) throws LinuxException {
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
    static void turnOff(OvsdbSession configuration, String name) throws IOException, LinuxException {
        List<Offload> present = activeOffloads(name);
        configuration.saveUndoRecord(name, configuration.undoRecord(name).withOffloads(present));
        for (Offload offload : present) {
            offload.set(name, false);
        }
    }
}
