package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gateway.state.NodeStability;
import io.quorumlb.node.core.gateway.state.PeerPathState;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Fails gateways over from a failed node, on the leader, and returns them once their preferred owner has been stable
 * for a while.
 *
 * <p>A node counts as failed if it is out of service or in maintenance, reports its switch down for longer than a
 * switch restart takes, or is silent on both gossip and its datapath. A controller crash alone moves nothing: the
 * switch keeps forwarding and the restarted controller finds it unchanged.
 */
public final class GatewayAssignment {
    private static final Duration PERIOD = Duration.ofMillis(50);

    /** Longer than a switch restart takes. */
    private static final Duration SWITCH_RESTART_GRACE = Duration.ofSeconds(1);

    /** By then the watchdog has demoted the routes, and no controller updates the switch. */
    private static final Duration CONTROLLER_DOWN_LIMIT = Duration.ofSeconds(20);

    /** Nodes do not all start at the same time. */
    private static final Duration STARTUP_GRACE = Duration.ofSeconds(10);

    /** The same limit as for node reachability in the cluster view. */
    private static final Duration REACHABLE_LIMIT = Duration.ofSeconds(2);

    /** Keeps gateways from flapping with an unstable node. */
    private static final Duration FAILBACK_DELAY = Duration.ofSeconds(10);

    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofMillis(200);

    private GatewayAssignment() {}

    public static void onProposalFinished(StepContext step, Command.AssignGateways command, ProposeOutcome outcome) {
        boolean done = outcome instanceof ProposeOutcome.Committed(Outcome.Done _);
        if (!done && step.gateways.proposed().equals(Optional.of(command))) {
            step.gateways = step.gateways.withBlockedUntil(step.now.plus(RETRY));
        }
    }

    /** Restarts the failback delay of a node whose gateways moved away, however short its failure was. */
    public static void onLogAdvanced(StepContext step, ClusterState old, ClusterState cluster) {
        SortedMap<NodeId, NodeStability> stability = new TreeMap<>(step.gateways.stability());
        for (GatewayId gateway : cluster.movedGateways().keySet()) {
            if (!old.movedGateways().containsKey(gateway)) {
                stability.put(gateway.home(), NodeStability.NONE);
            }
        }
        step.gateways = step.gateways.withStability(stability, step.gateways.nextCheck());
        if (!old.movedGateways().equals(cluster.movedGateways())) {
            // Replies now arrive at a node whose switch may have restarted since.
            step.emit(new NodeEffect.ResendVipMarks());
        }
    }

    public static void tick(StepContext step) {
        if (!step.now.reached(step.gateways.nextCheck())) {
            return;
        }
        SortedMap<NodeId, NodeStability> stability = new TreeMap<>();
        for (NodeId node : step.settings.nodes()) {
            NodeStability before = step.gateways.stability().getOrDefault(node, NodeStability.NONE);
            boolean steady = isSteady(step, node) && (before.steadySince().isPresent() || isVerified(step, node));
            stability.put(node, before.next(withoutSwitch(step, node), steady, step.now));
        }
        step.gateways = step.gateways.withStability(stability, step.now.plus(PERIOD));
        boolean settled = step.gateways
                .proposed()
                .filter(command -> command.moved().equals(step.log.cluster().movedGateways())
                        || step.now.reached(step.gateways.blockedUntil()))
                .isPresent();
        if (settled) {
            step.gateways = step.gateways.withProposed(Optional.empty());
        }
        boolean leads = step.log.leadership() instanceof Leadership.Leading && step.log.caughtUp();
        if (leads && step.gateways.proposed().isEmpty()) {
            assign(step);
        }
    }

    private static void assign(StepContext step) {
        SortedMap<NodeId, GatewayCandidate> fitness = new TreeMap<>();
        List<String> reasons = new ArrayList<>();
        for (NodeId node : step.settings.nodes()) {
            Optional<String> lost = failureReason(step, node);
            lost.ifPresent(why -> reasons.add(node + " " + why));
            fitness.put(node, lost.isPresent() ? GatewayCandidate.LOST : candidacy(step, node));
        }
        // The gateways of a removed node stay with the other nodes permanently.
        step.log.cluster().gateways().stream()
                .map(GatewayId::home)
                .filter(home -> !fitness.containsKey(home))
                .forEach(home -> fitness.put(home, GatewayCandidate.LOST));
        SortedMap<GatewayId, NodeId> before = step.log.cluster().movedGateways();
        SortedMap<GatewayId, NodeId> next = GatewayPlan.next(step.log.cluster(), fitness);
        if (!next.equals(before)) {
            String reason = reasons.isEmpty() ? "all preferred owners are healthy" : String.join("; ", reasons);
            var command = new Command.AssignGateways(before, next, reason);
            step.gateways = step.gateways.proposing(command, step.now.plus(PROPOSAL_TIMEOUT));
            step.logEvent(
                    Severity.INFO,
                    "gateways-proposed",
                    "gateway assignment proposed away=%d reason=\"%s\"",
                    next.size(),
                    reason);
            step.emit(new NodeEffect.Propose(command));
        }
    }

    /** Returns the reason why the node must not own gateways; empty if it may. */
    private static Optional<String> failureReason(StepContext step, NodeId node) {
        if (!step.log.cluster().inService(node)) {
            return Optional.of("is out of service");
        }
        if (!step.log.cluster().nodes().isForwarding(node)) {
            return Optional.of("is in maintenance");
        }
        Optional<MonotonicTime> switchDownSince =
                step.gateways.stability().getOrDefault(node, NodeStability.NONE).switchDownSince();
        if (switchDownSince
                .filter(since -> step.now.since(since).compareTo(SWITCH_RESTART_GRACE) > 0)
                .isPresent()) {
            return Optional.of("cannot reach its switch");
        }
        return PeerPathProbe.silent(step, node) ? silenceReason(step, node) : Optional.empty();
    }

    private static Optional<String> silenceReason(StepContext step, NodeId node) {
        Duration silence = PeerPathProbe.silence(step, node);
        if (report(step, node).isEmpty()) {
            return silence.compareTo(STARTUP_GRACE) > 0 ? Optional.of("has never reported") : Optional.empty();
        }
        String silent = "silent for %d ms".formatted(silence.toMillis());
        if (silence.compareTo(CONTROLLER_DOWN_LIMIT) > 0) {
            return Optional.of(silent + " and its controller has not restarted");
        }
        return PeerPathProbe.finding(step, node) == PeerPathState.Result.DEAD
                ? Optional.of(silent + " and its datapath does not respond")
                : Optional.empty();
    }

    private static GatewayCandidate candidacy(StepContext step, NodeId node) {
        Optional<MonotonicTime> steady =
                step.gateways.stability().getOrDefault(node, NodeStability.NONE).steadySince();
        if (steady.isEmpty() || PeerPathProbe.silent(step, node)) {
            return GatewayCandidate.HOLDS;
        }
        return step.now.since(steady.get()).compareTo(FAILBACK_DELAY) >= 0
                ? GatewayCandidate.SETTLED
                : GatewayCandidate.TAKES;
    }

    private static Optional<NodeReport> report(StepContext step, NodeId node) {
        return Optional.ofNullable(step.gossip.peers().get(node)).flatMap(PeerRecord::report);
    }

    private static boolean withoutSwitch(StepContext step, NodeId node) {
        return node.equals(step.settings.self())
                ? step.datapath.snapshot().isEmpty() && !step.datapath.dump().isUntried()
                : report(step, node)
                        .filter(nodeReport -> nodeReport.datapath().failed())
                        .isPresent();
    }

    private static boolean isSteady(StepContext step, NodeId node) {
        if (!step.log.cluster().nodes().isForwarding(node)) {
            return false;
        }
        if (node.equals(step.settings.self())) {
            return step.log.caughtUp()
                    && step.datapath.snapshot().isPresent()
                    && step.service.wantsOut().isEmpty();
        }
        return PeerPathProbe.silence(step, node).compareTo(REACHABLE_LIMIT) < 0
                && report(step, node).filter(GatewayAssignment::forwards).isPresent();
    }

    /** A node becomes stable only after a verification: before that, INSTALLING may mean an empty switch. */
    private static boolean isVerified(StepContext step, NodeId node) {
        return node.equals(step.settings.self())
                ? step.datapath.verified().isPresent()
                : report(step, node).stream().allMatch(NodeReport::settled);
    }

    /** A node that is installing the next generation forwards with one of the two. */
    private static boolean forwards(NodeReport report) {
        return report.datapath().connected()
                && report.wantsOut().isEmpty()
                && report.pools().stream()
                        .allMatch(pool ->
                                pool.state() == InstallState.CONVERGED || pool.state() == InstallState.INSTALLING);
    }
}
