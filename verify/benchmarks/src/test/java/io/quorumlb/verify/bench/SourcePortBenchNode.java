package io.quorumlb.verify.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.nftables.SlotMarkRule;
import io.quorumlb.linux.redirect.SharedInterface;
import io.quorumlb.ovs.connection.Sweep;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.sourcenat.SourceNatThread;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.port.PortSupply;
import io.quorumlb.ovs.sourcenat.port.SourcePortThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The source NAT part of a single node with a real switch, for {@code kernel/ports.py}. It reads one command per line, and
 * responds with {@code result NUMBER}.
 */
public final class SourcePortBenchNode {
    private static final int FIRST_PORT = 1024;
    private static final ConntrackTimeouts TIMEOUTS = new ConntrackTimeouts(
            PoolTimeout.TCP_IDLE_DEFAULT.plus(Sweep.TCP_REFRESH),
            PoolTimeout.UDP_IDLE_DEFAULT.plus(Sweep.UDP_REFRESH),
            ConntrackTimeouts.MEMBER_TIME_WAIT);

    private final SwitchIntent intent = KernelBenchIntent.withOneMember();
    private final Optional<SourceNatRules> rules =
            Optional.of(new SourceNatRules(intent, TIMEOUTS, new TreeMap<>(), true));
    private final OvsDatapath datapath;
    private Optional<SourceNatThread> copies = Optional.empty();
    private Optional<SourcePortThread> ports = Optional.empty();

    private SourcePortBenchNode(Path rundir) {
        datapath = new OvsDatapath(
                new OvsBridge(rundir, "br0", Duration.ofMinutes(1), Duration.ofMinutes(1)),
                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                new SwitchWatcher(() -> {}, _ -> {}),
                () -> Optional.of(intent));
    }

    /** Takes the switch's run directory. */
    public static void main(String[] arguments) throws IOException, DatapathException, LinuxException {
        for (ConntrackSysctl sysctl : ConntrackSysctl.values()) {
            long minimum = sysctl.minimum(TIMEOUTS.tcp(), TIMEOUTS.udp(), TIMEOUTS.closedTcp());
            sysctl.write(ConntrackSysctl.ROOT, sysctl.desired(sysctl.read(ConntrackSysctl.ROOT), minimum));
        }
        var node = new SourcePortBenchNode(Path.of(arguments[0]));
        var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            System.out.println("result " + node.execute(line.split(" ", -1)));
        }
        System.exit(0);
    }

    private long execute(String[] command) throws DatapathException, LinuxException {
        switch (command[0]) {
            case "share" -> {
                var link = new SharedInterface("eth0", "qlbh-lan", "segment");
                link.repairVeth();
                link.redirect(List.of(KernelBenchIntent.SHARED_VIP, KernelBenchIntent.source(1)));
                new SlotMarkRule(new TreeSet<>(List.of(link.switchEnd())), new TreeSet<>(List.of(link.name()))).load();
            }
            case "start" -> start(Integer.parseInt(command[1]));
            case "reuse" -> reuse(Integer.parseInt(command[1]));
            case "stop" -> {
                copies.ifPresent(SourceNatThread::close);
                ports.ifPresent(SourcePortThread::close);
                ports = Optional.empty();
                datapath.sourcePorts().write(intent, new TreeMap<>());
            }
            case "shortages" -> {
                return ports.map(thread -> thread.status().shortages().size()).orElse(0);
            }
            default -> throw new IllegalArgumentException("unknown command " + command[0]);
        }
        return 0;
    }

    /** Installs the flows with so many source ports, and starts the thread that copies and resets. */
    private void start(int count) throws DatapathException {
        datapath.install(FlowDelta.between(
                datapath.readBack().ownFlows(),
                TestIntents.withSourcePorts(Pipeline.flows(intent), FIRST_PORT, FIRST_PORT + count - 1)));
        copies = Optional.of(SourceNatThread.start(
                datapath.sourceNat(), ConntrackSockets.LOCAL, (_, _, _) -> {}, ConnectionLog.OFF, () -> rules));
    }

    private void reuse(int count) {
        ports = Optional.of(SourcePortThread.start(
                datapath.sourcePorts(),
                () -> rules,
                copies.orElseThrow().replicator()::openConnections,
                type -> PortSupply.read(type).withPorts(count)));
    }
}
