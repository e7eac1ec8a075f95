package io.quorumlb.node.core.ranking;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.ranking.state.PeerPathState;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.state.Hubs;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.SwitchSilence;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds a hung switch before its controller's call times out. When a node reports an unexplained silence of its switch,
 * the other nodes send echo requests to that switch. It hangs if one of them gets no reply and none gets one.
 *
 * <p>A node probes only while its own switch responds, so switches that stall together are never found hung.
 */
public final class SuspectedSwitches {
    private SuspectedSwitches() {}

    public static void tick(StepContext step) {
        SortedMap<NodeId, PeerPathState> next = new TreeMap<>();
        for (NodeId node : step.settings().forwarders()) {
            if (isSuspected(step, node) && mayProbe(step)) {
                next.put(node, probe(step, node));
            }
        }
        update(step, next);
    }

    public static void onProbeResult(StepContext step, NodeId node, boolean responded) {
        SortedMap<NodeId, PeerPathState> next = new TreeMap<>(step.gateways().suspects());
        next.computeIfPresent(node, (_, probes) -> probes.withResult(responded, step.now));
        update(step, next);
    }

    /** Reports the times of the next probes. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        step.gateways().suspects().values().forEach(probes -> timer.accept(probes.nextProbe()));
    }

    /** Returns true if the probes confirm a node's suspicion. A reply to any node outweighs the timeouts. */
    static boolean hangs(StepContext step, NodeId node) {
        List<GatewayReport> peers = PeerPathProbe.peerReports(step).toList();
        PeerPathState.Result own = Optional.ofNullable(
                        step.gateways().suspects().get(node))
                .map(PeerPathState::result)
                .orElse(PeerPathState.Result.UNDECIDED);
        if (own == PeerPathState.Result.ANSWERS
                || peers.stream().anyMatch(report -> report.responding().contains(node))) {
            return false;
        }
        return own == PeerPathState.Result.DEAD
                || peers.stream().anyMatch(report -> report.unresponsive().contains(node));
    }

    /** {@link PeerPathProbe} probes a silent node. */
    private static boolean isSuspected(StepContext step, NodeId node) {
        return !PeerPathProbe.silent(step, node)
                && Optional.ofNullable(step.gossip().peers().get(node))
                        .flatMap(PeerRecord::report)
                        .filter(report -> report.datapath().silence() == SwitchSilence.UNEXPLAINED)
                        .isPresent();
    }

    private static boolean mayProbe(StepContext step) {
        return step.datapath().silence() == SwitchSilence.NONE
                && step.datapath().snapshot().isPresent()
                && !Hubs.of(step).isSpoke();
    }

    private static PeerPathState probe(StepContext step, NodeId node) {
        PeerPathState state = step.gateways().suspects().getOrDefault(node, PeerPathState.first(step.now));
        return step.now.reached(state.nextProbe())
                ? PeerPathProbe.send(
                        step,
                        PeerPathProbe.echoProbes(step, node),
                        state,
                        TrafficTimers.of(step).hungWindow())
                : state;
    }

    private static void update(StepContext step, SortedMap<NodeId, PeerPathState> next) {
        SortedMap<NodeId, PeerPathState> before = step.gateways().suspects();
        if (!next.equals(before)) {
            step.setSuspectedSwitches(next);
            step.markDirtyIf(!results(before).equals(results(next)));
        }
    }

    private static SortedMap<NodeId, PeerPathState.Result> results(SortedMap<NodeId, PeerPathState> suspects) {
        SortedMap<NodeId, PeerPathState.Result> results = new TreeMap<>();
        suspects.forEach((node, probes) -> results.put(node, probes.reportedResult()));
        return results;
    }
}
