package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.network.LinkSettings;
import io.quorumlb.linux.network.Offload;
import io.quorumlb.linux.network.Route;
import io.quorumlb.linux.network.Routes;
import io.quorumlb.linux.nftables.IngressGuard;
import io.quorumlb.linux.nftables.SlotMarkRule;
import io.quorumlb.linux.nftables.TimestampRemoval;
import io.quorumlb.linux.redirect.SharedInterface;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.ovsdb.DatabaseChange;
import io.quorumlb.ovs.ovsdb.SwitchLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The tasks that revert a setup, derived from its records in the switch's database. */
final class UndoTasks {
    private final NetworkSettings settings;
    private final OvsdbSession configuration;

    UndoTasks(NetworkSettings settings, OvsdbSession configuration) {
        this.settings = settings;
        this.configuration = configuration;
    }

    /** Returns the tasks that revert everything. */
    List<SetupTask> all() throws IOException {
        List<SetupTask> tasks = new ArrayList<>(ports(List.of()));
        // A setup that was interrupted, or whose port was deleted, has left no record.
        for (SharedLink link : settings.shared()) {
            SharedInterface device = link.device();
            tasks.add(new SetupTask(
                    "the veth pair and the tc filters of %s are removed".formatted(device.name()),
                    () -> !device.veth().exists() && !device.hasFilters(),
                    device::remove));
        }
        tasks.add(new SetupTask("the ingress guard is removed", () -> !IngressGuard.isLoaded(), IngressGuard::remove));
        for (FilterPair pair : FilterPair.values()) {
            tasks.add(FilterPairReconciler.undo(pair, configuration));
        }
        if (settings.datapathType() == DatapathType.SYSTEM) {
            tasks.add(new SetupTask(
                    "the slot function's nftables table is removed",
                    () -> !SlotMarkRule.isLoaded(),
                    SlotMarkRule::remove));

            tasks.add(new SetupTask(
                    "the nftables table for TCP timestamps is removed",
                    () -> !TimestampRemoval.isLoaded(),
                    TimestampRemoval::remove));
        }
        ZoneTimeouts.undo(settings).ifPresent(tasks::add);
        SwitchLayout layout = configuration.layout();
        if (layout.bridge()
                .filter(found -> found.externalIds().containsKey(SwitchTasks.CREATED))
                .isPresent()) {
            tasks.add(new SetupTask(
                    "bridge %s is removed".formatted(settings.bridge()),
                    () -> configuration.layout().bridge().isEmpty(),
                    this::removeBridge));
        }
        if (layout.externalIds().containsKey(SwitchTasks.SETTINGS)) {
            tasks.add(new SetupTask(
                    "the switch's thread counts are back to their defaults",
                    () -> !configuration.layout().externalIds().containsKey(SwitchTasks.SETTINGS),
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
                        .externalIds()
                        .getOrDefault(SwitchTasks.SETTINGS, "")
                        .split(" ", -1))
                .filter(name -> !name.isEmpty())
                .forEach(name -> changes.add(new DatabaseChange.RemoveOtherConfig(name)));
        changes.add(new DatabaseChange.RemoveSwitchExternalId(SwitchTasks.SETTINGS));
        configuration.change(changes.toArray(DatabaseChange[]::new));
    }

    /** Returns the tasks that release every port that setup changed, except the given ones. */
    List<SetupTask> ports(Collection<String> desired) {
        SortedMap<String, PortUndoRecord> touched = new TreeMap<>();
        configuration
                .layout()
                .bridge()
                .ifPresent(bridge -> bridge.ports()
                        .forEach((name, port) -> touched.put(name, PortUndoRecord.of(port.externalIds()))));
        List<SetupTask> tasks = new ArrayList<>();
        touched.forEach((name, notes) -> {
            if (!notes.isEmpty() && !desired.contains(name)) {
                tasks.add(new SetupTask(
                        describe(name, notes),
                        () -> configuration.undoRecord(name).isEmpty(),
                        () -> release(name)));
            }
        });
        return tasks;
    }

    private String describe(String name, PortUndoRecord notes) {
        String outcome = notes.created() ? "is removed from %s".formatted(settings.bridge()) : "is restored";
        Optional<SharedInterface> shared = notes.shared(name);
        if (shared.isPresent()) {
            return "%s %s, with its veth pair and the tc filters of %s"
                    .formatted(name, outcome, shared.get().name());
        }
        List<String> restored = notes.originalAddresses().stream()
                .filter(address -> address.address().routable())
                .map(InterfacePrefix::toString)
                .toList();
        return "%s %s%s"
                .formatted(
                        name,
                        outcome,
                        restored.isEmpty() ? "" : ", and has %s again".formatted(String.join(", ", restored)));
    }

    /**
     * Removes the undo record last, so that an interrupted run can be repeated. An internal interface disappears with
     * its port.
     */
    private void release(String name) throws IOException, LinuxException {
        PortUndoRecord notes = configuration.undoRecord(name);
        Optional<SharedInterface> shared = notes.shared(name);
        if (shared.isPresent()) {
            shared.get().remove();
        } else if (HostInterfaces.has(name)) {
            restore(name, notes);
        }
        configuration.change(
                notes.created()
                        ? new DatabaseChange.RemovePort(name)
                        : new DatabaseChange.RemovePortExternalIds(
                                name, new TreeSet<>(notes.entries().keySet())));
    }

    private static void restore(String name, PortUndoRecord notes) throws LinuxException {
        for (InterfacePrefix address : notes.addedAddresses()) {
            InterfaceAddresses.remove(name, address);
        }
        for (Offload offload : notes.offloads()) {
            offload.set(name, true);
        }
        if (notes.linkLocal()) {
            LinkSettings.setGeneratesLinkLocal(name, true);
        }
        for (InterfacePrefix address : notes.originalAddresses()) {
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
