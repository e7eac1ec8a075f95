package io.quorumlb.node.doctor;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.InterfaceCounters;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.query.RoutedPaths;
import io.quorumlb.node.core.query.RoutedPaths.Probe;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.neighbour.EchoSender;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.proto.v1.Examination;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Tests the routes and tunnels of a routed segment with the requests of {@link RoutedPaths}. Thread-safe. */
public record RoutedPathCheck(Supplier<NodeState> state, Supplier<MonotonicTime> clock) {
    /** The userspace datapath loses its first packet to a peer. Together, the rounds outlast a heartbeat period. */
    private static final int ROUNDS = 3;

    /** Returns the examination with the results of a new test. It takes a second if a reply is missing. */
    public Examination extend(Examination examination) {
        NodeState before = state.get();
        List<Probe> probes = RoutedPaths.probes(before, clock.get());
        if (probes.isEmpty()) {
            return examination;
        }
        var extended = examination.toBuilder();
        // A platform thread, because poll(2) would pin the carrier of a virtual one.
        CompletableFuture.supplyAsync(
                        () -> test(before, probes), Thread.ofPlatform().daemon().name("routed-paths")::start)
                .join()
                .forEach(finding -> extended.addFindings(FindingCodec.toWire(finding)));
        return extended.build();
    }

    private List<Condition> test(NodeState before, List<Probe> probes) {
        String name = before.settings().uplink().interfaceName();
        MacAddress mac = RoutedPaths.uplink(before).orElseThrow().mac();
        List<Probe> lost = new ArrayList<>(probes);
        MonotonicTime start = clock.get();
        try (var sender = new EchoSender()) {
            InterfaceCounters link = InterfaceCounters.read(name);
            for (int round = 0; round < ROUNDS && !lost.isEmpty(); round++) {
                List<EchoBurst> bursts = lost.stream().map(Probe::burst).toList();
                sender.send(link.index(), link.mtu(), mac, bursts, EchoBurst.TIMEOUT).stream()
                        .filter(result -> result.small() > 0)
                        .forEach(result -> lost.removeIf(probe -> probe.burst().equals(result.burst())));
            }
            NodeState after = state.get();
            MonotonicTime now = clock.get();
            return RoutedPaths.findings(after, now, probes, lost, now.since(start));
        } catch (LinuxException e) {
            return List.of(Condition.ofNode(
                    before.settings().self().value(),
                    FindingCode.NOT_EXAMINED,
                    "cannot test the routes and tunnels on %s: %s".formatted(name, e.getMessage())));
        }
    }
}
