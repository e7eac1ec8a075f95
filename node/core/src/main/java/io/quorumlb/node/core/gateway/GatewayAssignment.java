package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.memo.CheckTimer;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.ranking.HoldDowns;
import io.quorumlb.node.core.ranking.NodeHistories;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.state.NodeStability;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Proposes the {@link GatewayPlan} on the leader, and keeps the nodes' histories on every node. */
public final class GatewayAssignment {
    private static final Duration PERIOD = Duration.ofMillis(50);

    private GatewayAssignment() {}

    /** Restarts the steady time of a node whose gateways moved away, and ends the hold-downs of one that has returned. */
    public static void onLogAdvanced(StepContext step, ClusterState old, ClusterState cluster) {
        SortedMap<NodeId, NodeStability> stability =
                new TreeMap<>(step.gateways().stability());
        for (GatewayId gateway : cluster.movedGateways().keySet()) {
            if (!old.movedGateways().containsKey(gateway)) {
                stability.computeIfPresent(gateway.home(), (_, history) -> history.unsteady());
            }
        }
        cluster.handovers().failedNodes().stream()
                .filter(node -> !old.handovers().failedNodes().contains(node))
                .forEach(node -> stability.computeIfPresent(node, (_, history) -> history.unsteady()));
        step.setStability(stability);
        old.movedGateways().keySet().stream()
                .filter(gateway -> !cluster.movedGateways().containsKey(gateway))
                .forEach(gateway -> HoldDowns.skip(step, gateway.home()));
    }

    /** Returns the command with which an operator ends a node's hold-down; empty if that holds nothing back. */
    public static Optional<Command> skipHoldDown(NodeState state, NodeId node, MonotonicTime now) {
        NodeRanking ranking = NodeRanking.of(state, now).forOperator().forGateways();
        String reason = "an operator has ended the hold-down of " + node;
        SortedMap<GatewayId, NodeId> before = state.cluster().movedGateways();
        SortedMap<GatewayId, NodeId> planned =
                GatewayPlan.next(state.cluster(), ranking, home -> home.equals(node) && ranking.isSettled(node));
        SortedMap<GatewayId, NodeId> next = new TreeMap<>(before);
        next.keySet().removeIf(gateway -> gateway.home().equals(node) && !planned.containsKey(gateway));
        return next.equals(before) ? Optional.empty() : Optional.of(new Command.AssignGateways(before, next, reason));
    }

    public static void tick(StepContext step) {
        if (!step.gateways().nextCheck().requested()
                && (step.needsChecks()
                        || step.proposals().find(ProposalTopic.GATEWAYS.key()).isPresent()
                        || NodeHistories.dependOnTime(step))) {
            step.setNextGatewayCheck(step.gateways().nextCheck().request());
        }
        if (!step.gateways().nextCheck().isDue(step.now)) {
            return;
        }
        step.setNextGatewayCheck(new CheckTimer(step.now.plus(PERIOD), false));
        NodeHistories.update(step);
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
        NodeRanking ranking = NodeRanking.of(step).forGateways();
        recordFailuresWithoutGateways(step, ranking);
        SortedMap<GatewayId, NodeId> before = step.log().cluster().movedGateways();
        SortedMap<GatewayId, NodeId> next = GatewayPlan.next(step.log().cluster(), ranking, ranking::isRecovered);
        if (!next.equals(before)) {
            List<String> reasons = ranking.forwarders().stream()
                    .filter(node -> ranking.confirmedRank(node).fitness() != Fitness.FIT)
                    .map(node -> node + " " + ranking.confirmedRank(node).reason())
                    .toList();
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
    private static void recordFailuresWithoutGateways(StepContext step, NodeRanking ranking) {
        ClusterState cluster = step.log().cluster();
        if (!Proposals.mayPropose(step, ProposalTopic.FAILED_NODES.key())) {
            return;
        }
        SortedSet<NodeId> before = cluster.handovers().failedNodes();
        SortedSet<NodeId> failed = new TreeSet<>(ranking.forwarders());
        failed.removeIf(node -> before.contains(node)
                ? ranking.isSettled(node)
                : ranking.confirmedRank(node).obstacle().isEmpty());
        if (!failed.isEmpty()) {
            cluster.gateways().forEach(gateway -> failed.remove(gateway.home()));
        }
        if (!failed.equals(before) && ranking.hearsMajority()) {
            Proposals.propose(step, ProposalTopic.FAILED_NODES.key(), new Command.SetFailedNodes(failed));
        }
    }
}
