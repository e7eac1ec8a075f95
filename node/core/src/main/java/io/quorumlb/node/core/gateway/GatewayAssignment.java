package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gateway.state.NodeStability;
import io.quorumlb.node.core.memo.CheckTimer;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Fails gateways over from a failed node, on the leader, and returns them once their preferred owner has been stable
 * for a while. {@link NodeRatings} decides whether a node has failed.
 */
public final class GatewayAssignment {
    private static final Duration PERIOD = Duration.ofMillis(50);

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
        cluster.handovers().failedNodes().stream()
                .filter(node -> !old.handovers().failedNodes().contains(node))
                .forEach(node -> stability.put(node, NodeStability.NONE));
        step.gateways = step.gateways.withStability(stability, step.gateways.nextCheck());
        if (!old.movedGateways().equals(cluster.movedGateways())) {
            // Replies now arrive at a node whose switch may have restarted since.
            step.emit(new NodeEffect.ResendVipMarks());
        }
    }

    public static void tick(StepContext step) {
        if (!step.gateways.nextCheck().requested()
                && (step.needsChecks() || step.gateways.proposed().isPresent() || NodeRatings.dependOnTime(step))) {
            step.gateways =
                    step.gateways.withNextCheck(step.gateways.nextCheck().request());
        }
        if (!step.gateways.nextCheck().isDue(step.now)) {
            return;
        }
        NodeRatings.update(step, new CheckTimer(step.now.plus(PERIOD), false));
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
            Optional<String> lost = NodeRatings.failure(step, node).map(NodeFailure::text);
            lost.ifPresent(why -> reasons.add(node + " " + why));
            fitness.put(node, lost.isPresent() ? GatewayCandidate.LOST : NodeRatings.candidacy(step, node));
        }
        recordFailuresWithoutGateways(step, fitness);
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

    /** The connection table needs the same verdict for a node that has no gateway to fail over. */
    private static void recordFailuresWithoutGateways(StepContext step, SortedMap<NodeId, GatewayCandidate> fitness) {
        ClusterState cluster = step.log.cluster();
        if (cluster.connectionTag().isEmpty() || !step.now.reached(step.leaderTasks.nextFailureRecord())) {
            return;
        }
        SortedSet<NodeId> before = cluster.handovers().failedNodes();
        SortedSet<NodeId> failed = new TreeSet<>();
        fitness.forEach((node, rating) -> {
            if (rating == GatewayCandidate.LOST || (before.contains(node) && rating != GatewayCandidate.SETTLED)) {
                failed.add(node);
            }
        });
        if (!failed.isEmpty()) {
            cluster.gateways().forEach(gateway -> failed.remove(gateway.home()));
        }
        if (!failed.equals(before) && NodeRatings.hearsMajority(step)) {
            step.leaderTasks = step.leaderTasks.withNextFailureRecord(step.now.plus(RETRY));
            step.emit(new NodeEffect.Propose(new Command.SetFailedNodes(failed)));
        }
    }
}
