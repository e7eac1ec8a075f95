package io.quorumlb.ovs.testbed;

import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.ovsdb.BridgeEditor;
import io.quorumlb.ovs.ovsdb.DatabaseChange;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.OvsTools;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A private Open vSwitch instance with its own directory and a bridge br0. */
public final class PrivateSwitch implements AutoCloseable {
    public static final String BRIDGE = "br0";

    /** The JUnit tag of tests that do not apply to the kernel datapath. */
    public static final String USERSPACE_ONLY = "userspace";

    private final SwitchDirectory directory;
    private final List<String> vswitchdCommand;
    private final Process database;
    private Process vswitchd;

    /** Starts one whose packets are only thought of, with the dummy ports p1 and p2; the directory must be empty. */
    public PrivateSwitch(Path directory) {
        this(directory, List.of("ovs-vswitchd", "--enable-dummy=override"), "dummy");
        for (String port : List.of("p1", "p2")) {
            vsctl("add-port", BRIDGE, port, "--", "set", "interface", port, "type=dummy");
        }
    }

    /** Returns true if tests with real packets are to run on the kernel's datapath: in an emulated machine, see verify/tools/vm. */
    public static boolean onKernel() {
        return DatapathType.SYSTEM.ovsName().equals(System.getProperty("quorumlb.datapath"));
    }

    /** Starts one that forwards real packets within a namespace, without ports; the directory must be empty. */
    public static PrivateSwitch inNamespace(Path directory, Namespace namespace) {
        DatapathType type = onKernel() ? DatapathType.SYSTEM : DatapathType.NETDEV;
        var ovs = new PrivateSwitch(directory, namespace.inside("ovs-vswitchd"), type.ovsName());
        // As 'lbnode setup' does.
        try (var database = BridgeEditor.open(directory.resolve("db.sock"), BRIDGE, Await.HANG)) {
            if (DatabaseChange.TrackIpv6Sources.isNeededBy(ovs.version())) {
                database.change(List.of(new DatabaseChange.TrackIpv6Sources()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (onKernel()) {
            // As a controller does. UDP flows stay idle for minutes while a client waits for lost first replies.
            namespace.run(Stream.concat(
                            Stream.of("sysctl", "-qw"),
                            Stream.of(ConntrackSysctl.values())
                                    .map(sysctl -> sysctl.key() + "="
                                            + Math.max(
                                                    sysctl.usual(),
                                                    sysctl.minimum(
                                                            Duration.ofHours(1), Duration.ofHours(1), Duration.ZERO))))
                    .toArray(String[]::new));
        }
        return ovs;
    }

    private PrivateSwitch(Path directory, List<String> vswitchdCommand, String datapathType) {
        Prerequisites.program("ovs-vswitchd");
        this.directory = new SwitchDirectory(directory);
        this.vswitchdCommand = vswitchdCommand;
        database = this.directory.startDatabase();
        vswitchd = startVswitchd();
        vsctl("add-br", BRIDGE, "--", "set", "bridge", BRIDGE, "datapath_type=" + datapathType, "fail_mode=secure");
    }

    /** Returns the version of the running ovs-vswitchd. */
    public String version() {
        return appctl("version").lines().findFirst().orElseThrow().replaceAll(".* ", "");
    }

    /** Returns the directory of its sockets. */
    public Path directory() {
        return directory.path();
    }

    /** Returns the CPU time that ovs-vswitchd has used. */
    public Duration cpuTime() {
        return vswitchd.info().totalCpuDuration().orElseThrow();
    }

    /** Kills ovs-vswitchd and returns when it is gone. */
    public void kill() {
        SwitchDirectory.end(vswitchd);
    }

    /** Starts ovs-vswitchd again and returns when the bridge is there. */
    public void restart() {
        restart("p2");
    }

    /** Starts ovs-vswitchd again and returns when the bridge is there, with its last port. */
    public void restart(String port) {
        vswitchd = startVswitchd();
        vsctl("wait-until", "interface", port, "ofport>0");
        // The database is written before the socket; a change it has to answer makes sure of both.
        vsctl("set", "bridge", BRIDGE, "other_config:started=" + vswitchd.pid());
    }

    /** Stops ovs-vswitchd as a frozen machine would. */
    public void freeze() {
        signal("-STOP");
    }

    /** Lets ovs-vswitchd go on. */
    public void thaw() {
        signal("-CONT");
    }

    private void signal(String name) {
        OvsTools.run(List.of("kill", name, Long.toString(vswitchd.pid())));
    }

    /** Sets columns or does anything else ovs-vsctl can. */
    public void vsctl(String... arguments) {
        directory.vsctl(arguments);
    }

    /** Returns what a question of ovs-vsctl is answered. */
    public String list(String... question) {
        var command = new ArrayList<>(List.of("ovs-vsctl", "--timeout=55", "--db=unix:" + directory.path("db.sock")));
        command.addAll(List.of(question));
        return directory.run(command);
    }

    /** Runs ovs-ofctl with OpenFlow 1.5 on the bridge and returns what it wrote. */
    public String ofctl(String verb, String... arguments) {
        var command = new ArrayList<>(
                List.of("ovs-ofctl", "-O", "OpenFlow15", verb, "unix:" + directory.path(BRIDGE + ".mgmt")));
        command.addAll(List.of(arguments));
        return directory.run(command);
    }

    /** Runs a command of ovs-vswitchd's control socket and returns what it wrote. */
    public String appctl(String... arguments) {
        var command = new ArrayList<>(List.of("ovs-appctl", "--timeout=55", "--target=ovs-vswitchd"));
        command.addAll(List.of(arguments));
        return directory.run(command);
    }

    private Process startVswitchd() {
        var command = new ArrayList<>(vswitchdCommand);
        if (!onKernel()) {
            command.add("--disable-system");
        }
        command.addAll(List.of("--pidfile", "unix:" + directory.path("db.sock")));
        return directory.start("ovs-vswitchd", command);
    }

    /** Adds dummy ports with these OpenFlow numbers, both included. */
    public void addDummyPorts(int first, int last) {
        for (int number = first; number <= last; number++) {
            String port = "p" + number;
            vsctl("add-port", BRIDGE, port, "--", "set", "interface", port, "type=dummy", "ofport_request=" + number);
        }
    }

    @Override
    public void close() {
        SwitchDirectory.end(vswitchd);
        SwitchDirectory.end(database);
    }
}
