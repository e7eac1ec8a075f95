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

/** What is to stand in the switch's database: the bridge, its ports, a few settings. */
final class SwitchTasks {
    /** Note beside the bridge, and beside the whole switch the settings that are ours. */
    static final String MADE = "quorumlb-made";

    static final String SETTINGS = "quorumlb-settings";

    /** One each: the switch must not take the processor from what it serves, and more do not forward more of our flows. */
    private static final List<String> THREADS = List.of("n-handler-threads", "n-revalidator-threads");

    private final NetworkSettings settings;
    private final SwitchConfiguration configuration;

    SwitchTasks(NetworkSettings settings, SwitchConfiguration configuration) {
        this.settings = settings;
        this.configuration = configuration;
    }

    /** Returns what comes before all else. */
    List<Task> bridge() {
        String datapath = settings.datapathType().word();
        return List.of(
                new Task(
                        "the switch has the bridge %s (datapath %s), which drops what no flow takes"
                                .formatted(settings.bridge(), datapath),
                        this::hasBridge,
                        () -> configuration.change(
                                new DatabaseChange.AddBridge(datapath, new TreeMap<>(Map.of(MADE, "yes"))))),
                new Task("the number of the switch's threads is set", this::hasThreads, this::setThreads));
    }

    /** A bridge that somebody else has made is used if it is right, and never changed: that would empty it. */
    private boolean hasBridge() throws IOException {
        Optional<SwitchLayout.Bridge> found = configuration.layout().bridge();
        if (found.isEmpty()) {
            return false;
        }
        String name = settings.bridge();
        if (!found.get().failMode().equals("secure")) {
            throw new IOException(
                    ("bridge %s is there and has fail_mode '%s', needed is 'secure'. If nothing uses it, run"
                                    + " 'ovs-vsctl set-fail-mode %s secure', which empties it, and begin again")
                            .formatted(name, found.get().failMode(), name));
        }
        if (!found.get().datapathType().equals(settings.datapathType().word())
                && !(found.get().datapathType().isEmpty() && settings.datapathType() == DatapathType.SYSTEM)) {
            throw new IOException(("bridge %s is there and has datapath '%s', configured is '%s'. Change"
                            + " dataplane.datapathType, or take the bridge back with --undo and begin again")
                    .formatted(
                            name,
                            found.get().datapathType(),
                            settings.datapathType().word()));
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
        missing.forEach(name -> changes.add(new DatabaseChange.Configure(name, "1")));
        changes.add(new DatabaseChange.NoteSwitch(SETTINGS, String.join(" ", missing)));
        configuration.change(changes.toArray(DatabaseChange[]::new));
    }

    /** Returns the ports of a network. */
    List<Task> ports(NetworkLink link) {
        String bridge = settings.bridge();
        return List.of(
                new Task(
                        "%s is a port of %s, towards %s".formatted(link.physical(), bridge, link.name()),
                        () -> taken(link.physical()),
                        () -> add(link.physical(), "", Optional.empty())),
                new Task(
                        "%s is the node's own interface there, with MAC address %s"
                                .formatted(link.interfaceName(), link.mac()),
                        () -> taken(link.interfaceName())
                                && configuration
                                        .layout()
                                        .port(link.interfaceName())
                                        .filter(port ->
                                                port.mac().equals(link.mac().toString()))
                                        .isPresent(),
                        () -> add(link.interfaceName(), "internal", Optional.of(link.mac()))));
    }

    private boolean taken(String port) {
        return configuration
                .layout()
                .port(port)
                .filter(SwitchLayout.Port::taken)
                .isPresent();
    }

    private void add(String name, String type, Optional<MacAddress> mac) throws IOException {
        if (configuration.layout().port(name).isEmpty()) {
            boolean xdp = mac.isEmpty() && settings.portType() == PortType.AF_XDP;
            // Native or nothing: without saying so, AF_XDP falls back to copies that are slower than packet sockets.
            SortedMap<String, String> options =
                    xdp ? new TreeMap<>(Map.of("n_rxq", "1", "xdp-mode", "native")) : new TreeMap<>();
            configuration.change(new DatabaseChange.AddPort(
                    name,
                    xdp ? settings.portType().word() : type,
                    mac,
                    options,
                    PortNotes.NONE.withMade().texts()));
        } else if (mac.isPresent()) {
            configuration.change(new DatabaseChange.Readdress(name, mac.get()));
        } else {
            // A switch that has just started may not have come to it.
            configuration.change();
        }
        Optional<SwitchLayout.Port> port = configuration.layout().port(name);
        if (port.filter(SwitchLayout.Port::taken).isEmpty()) {
            String reason = port.map(SwitchLayout.Port::error)
                    .filter(text -> !text.isEmpty())
                    .orElse("it does not say why");
            throw new IOException("the switch refuses port %s (datapath %s, port %s): %s; %s"
                    .formatted(
                            name,
                            settings.datapathType().word(),
                            settings.portType().word(),
                            reason,
                            advice()));
        }
    }

    private String advice() {
        if (settings.datapathType() == DatapathType.SYSTEM) {
            return "load the kernel module (modprobe openvswitch), or set dataplane.datapathType to netdev";
        }
        return settings.portType() == PortType.AF_XDP
                ? "AF_XDP needs a driver with native XDP and, in a container, the capabilities NET_ADMIN, NET_RAW, SYS_ADMIN"
                        + " and IPC_LOCK; or set dataplane.portType to af_packet"
                : "the log of ovs-vswitchd says more";
    }

    /** Returns what tells controllers whether they know this switch. */
    Task version() {
        return new Task(
                "the switch's database says which version runs",
                () -> configuration.layout().version().equals(configuration.runningVersion()),
                () -> configuration.change(new DatabaseChange.Version(configuration.runningVersion())));
    }
}
