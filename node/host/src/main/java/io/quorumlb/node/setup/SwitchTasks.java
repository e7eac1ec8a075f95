package io.quorumlb.node.setup;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.PortType;
import io.quorumlb.ovs.ovsdb.DatabaseChange;
import io.quorumlb.ovs.ovsdb.SwitchLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The tasks in the switch's database: the bridge, its ports and a few settings. */
final class SwitchTasks {
    /** The external ID that marks a bridge created by setup. The next one lists the global settings that setup made. */
    static final String CREATED = "quorumlb-made";

    static final String SETTINGS = "quorumlb-settings";

    /**
     * One thread of each kind: more would take CPU time from the controller without forwarding our flows any faster.
     */
    private static final List<String> THREADS = List.of("n-handler-threads", "n-revalidator-threads");

    private final NetworkSettings settings;
    private final OvsdbSession configuration;

    SwitchTasks(NetworkSettings settings, OvsdbSession configuration) {
        this.settings = settings;
        this.configuration = configuration;
    }

    /** Returns the tasks that come before all others. */
    List<SetupTask> bridge() {
        String datapath = settings.datapathType().ovsName();
        return List.of(
                new SetupTask(
                        "bridge %s exists (datapath %s, fail mode secure)".formatted(settings.bridge(), datapath),
                        this::hasBridge,
                        () -> addBridge(datapath)),
                new SetupTask("the switch's thread counts are set", this::hasThreads, this::setThreads));
    }

    private void addBridge(String datapath) throws IOException {
        var bridge = new DatabaseChange.AddBridge(datapath, new TreeMap<>(Map.of(CREATED, "yes")));
        if (DatabaseChange.TrackIpv6Sources.isNeededBy(configuration.runningVersion())) {
            configuration.change(bridge, new DatabaseChange.TrackIpv6Sources());
        } else {
            configuration.change(bridge);
        }
    }

    /** An existing bridge is used if it matches. A change of its fail mode or datapath would flush its flows. */
    private boolean hasBridge() throws IOException {
        Optional<SwitchLayout.Bridge> found = configuration.layout().bridge();
        if (found.isEmpty()) {
            return false;
        }
        String name = settings.bridge();
        if (!found.get().failMode().equals("secure")) {
            throw new IOException(
                    ("bridge %s exists with fail_mode '%s', but 'secure' is required. If it is unused, run"
                                    + " 'ovs-vsctl set-fail-mode %s secure', which flushes its flows, and retry")
                            .formatted(name, found.get().failMode(), name));
        }
        if (!found.get().datapathType().equals(settings.datapathType().ovsName())
                && !(found.get().datapathType().isEmpty() && settings.datapathType() == DatapathType.SYSTEM)) {
            throw new IOException(("bridge %s exists with datapath '%s', but '%s' is configured. Change"
                            + " dataplane.datapathType, or remove the bridge with --undo and retry")
                    .formatted(
                            name,
                            found.get().datapathType(),
                            settings.datapathType().ovsName()));
        }
        return true;
    }

    private List<String> missingThreads() {
        return THREADS.stream()
                .filter(name -> !configuration.layout().settings().containsKey(name))
                .toList();
    }

    private boolean hasThreads() {
        return missingThreads().isEmpty();
    }

    private void setThreads() throws IOException {
        List<DatabaseChange> changes = new ArrayList<>();
        List<String> missing = missingThreads();
        missing.forEach(name -> changes.add(new DatabaseChange.SetOtherConfig(name, "1")));
        changes.add(new DatabaseChange.SetSwitchExternalId(SETTINGS, String.join(" ", missing)));
        configuration.change(changes.toArray(DatabaseChange[]::new));
    }

    /** Returns the tasks for a network's ports. */
    List<SetupTask> ports(NetworkLink link) {
        return List.of(port(link.physical(), link.name()), internalPort(link.interfaceName(), link.mac()));
    }

    /** Returns the task that adds an internal port. */
    SetupTask internalPort(String name, MacAddress mac) {
        return new SetupTask(
                "%s is an internal port with MAC address %s".formatted(name, mac),
                () -> isAttached(name)
                        && configuration
                                .layout()
                                .port(name)
                                .filter(port -> port.mac().equals(mac.toString()))
                                .isPresent(),
                () -> add(name, "internal", Optional.of(mac)));
    }

    /** Returns the task that makes an existing interface the bridge's port towards a network. */
    SetupTask port(String name, String network) {
        return new SetupTask(
                "%s is a port of %s, towards %s".formatted(name, settings.bridge(), network),
                () -> isAttached(name),
                () -> add(name, "", Optional.empty()));
    }

    private boolean isAttached(String port) {
        return configuration
                .layout()
                .port(port)
                .filter(SwitchLayout.Port::attached)
                .isPresent();
    }

    private void add(String name, String type, Optional<MacAddress> mac) throws IOException {
        if (configuration.layout().port(name).isEmpty()) {
            boolean xdp = mac.isEmpty() && settings.portType() == PortType.AF_XDP;
            // Require native mode: by default AF_XDP falls back to copying, which is slower than packet sockets.
            SortedMap<String, String> options =
                    xdp ? new TreeMap<>(Map.of("n_rxq", "1", "xdp-mode", "native")) : new TreeMap<>();
            configuration.change(new DatabaseChange.AddPort(
                    name,
                    xdp ? settings.portType().ovsName() : type,
                    mac,
                    options,
                    PortUndoRecord.NONE.withCreated().entries()));
        } else if (mac.isPresent()) {
            configuration.change(new DatabaseChange.SetPortMac(name, mac.get()));
        } else {
            // A switch that has just started may not have opened the port yet.
            configuration.change();
        }
        Optional<SwitchLayout.Port> port = configuration.layout().port(name);
        if (port.filter(SwitchLayout.Port::attached).isEmpty()) {
            String reason = port.map(SwitchLayout.Port::error)
                    .filter(text -> !text.isEmpty())
                    .orElse("no reason given");
            throw new IOException("the switch rejected port %s (datapath %s, port type %s): %s; %s"
                    .formatted(
                            name,
                            settings.datapathType().ovsName(),
                            settings.portType().ovsName(),
                            reason,
                            remedy()));
        }
    }

    private String remedy() {
        if (settings.datapathType() == DatapathType.SYSTEM) {
            return "load the kernel module (modprobe openvswitch), or set dataplane.datapathType to netdev";
        }
        return settings.portType() == PortType.AF_XDP
                ? "AF_XDP needs a driver with native XDP and, in a container, the capabilities NET_ADMIN, NET_RAW, SYS_ADMIN"
                        + " and IPC_LOCK; or set dataplane.portType to af_packet"
                : "see the ovs-vswitchd log";
    }

    /** Returns the task that updates a bridge of an earlier release, or one that an administrator has created. */
    SetupTask packetInQueue() {
        return new SetupTask(
                "the bridge has the longest packet-in queue",
                () -> configuration
                        .layout()
                        .bridge()
                        .filter(DatabaseChange.LengthenPacketInQueue::isNeededBy)
                        .isEmpty(),
                () -> configuration.change(new DatabaseChange.LengthenPacketInQueue()));
    }

    /** Returns the task that records the switch's version, which controllers check for compatibility. */
    SetupTask version() {
        return new SetupTask(
                "the switch's database has the running version",
                () -> configuration.layout().version().equals(configuration.runningVersion()),
                () -> configuration.change(new DatabaseChange.SetVersion(configuration.runningVersion())));
    }
}
