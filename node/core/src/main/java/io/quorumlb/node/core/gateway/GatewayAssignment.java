package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gateway.state.NodeStability;
import io.quorumlb.node.core.memo.CheckTimer;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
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

    private GatewayAssignment() {}

    /** Restarts the failback delay of a node whose gateways moved away, however short its failure was. */
    public static void onLogAdvanced(StepContext step, ClusterState old, ClusterState cluster) {
        SortedMap<NodeId, NodeStability> stability =
                new TreeMap<>(step.gateways().stability());
        for (GatewayId gateway : cluster.movedGateways().keySet()) {
            if (!old.movedGateways().containsKey(gateway)) {
                stability.put(gateway.home(), NodeStability.NONE);
            }
        }
        cluster.handovers().failedNodes().stream()
                .filter(node -> !old.handovers().failedNodes().contains(node))
                .forEach(node -> stability.put(node, NodeStability.NONE));
        step.setStability(stability);
    }

    public static void tick(StepContext step) {
        if (!step.gateways().nextCheck().requested()
                && (step.needsChecks()
                        || step.proposals().find(ProposalTopic.GATEWAYS.key()).isPresent()
                        || NodeRatings.dependOnTime(step))) {
            step.setNextGatewayCheck(step.gateways().nextCheck().request());
        }
        if (!step.gateways().nextCheck().isDue(step.now)) {
            return;
        }
        step.setNextGatewayCheck(new CheckTimer(step.now.plus(PERIOD), false));
        NodeRatings.update(step);
        Proposals.releaseFinished(
                step,
                ProposalTopic.GATEWAYS,
                Command.AssignGateways.class,
                command -> command.moved().equals(step.log().cluster().movedGateways()));
        if (Proposals.mayPropose(step, ProposalTopic.GATEWAYS.key())) {
            assign(step);
        }
    }

    private static void assign(StepContext step) {
        SortedMap<NodeId, GatewayCandidate> fitness = new TreeMap<>();
        List<String> reasons = new ArrayList<>();
        for (NodeId node : step.settings().forwarders()) {
            Optional<String> lost = NodeRatings.failure(step, node).map(NodeFailure::text);
            lost.ifPresent(why -> reasons.add(node + " " + why));
            fitness.put(node, lost.isPresent() ? GatewayCandidate.LOST : NodeRatings.candidacy(step, node));
        }
        recordFailuresWithoutGateways(step, fitness);
        // The gateways of a removed node stay with the other nodes permanently.
        step.log().cluster().gateways().stream()
                .map(GatewayId::home)
                .filter(home -> !fitness.containsKey(home))
                .forEach(home -> fitness.put(home, GatewayCandidate.LOST));
        SortedMap<GatewayId, NodeId> before = step.log().cluster().movedGateways();
        SortedMap<GatewayId, NodeId> next = GatewayPlan.next(step.log().cluster(), fitness);
        if (!next.equals(before)) {
            String reason = reasons.isEmpty() ? "all preferred owners are healthy" : String.join("; ", reasons);
            step.logEvent(
                    Severity.INFO,
                    "gateways-proposed",
                    "gateway assignment proposed away=%d reason=\"%s\"",
                    next.size(),
                    reason);
            Proposals.propose(step, ProposalTopic.GATEWAYS.key(), new Command.AssignGateways(before, next, reason));
        }
    }

    /** The connection table needs the same verdict for a node that has no gateway to fail over. */
    private static void recordFailuresWithoutGateways(StepContext step, SortedMap<NodeId, GatewayCandidate> fitness) {
        ClusterState cluster = step.log().cluster();
        if (cluster.connectionTag().isEmpty() || !Proposals.mayPropose(step, ProposalTopic.FAILED_NODES.key())) {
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
            Proposals.propose(step, ProposalTopic.FAILED_NODES.key(), new Command.SetFailedNodes(failed));
        }
    }
}
