package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.Rank;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.StepContext;
import java.util.List;
import java.util.Optional;

/** Applies the {@link NodeRanking} to this node's BGP routes. The node decides itself, because it may receive no Raft log. */
final class RoutePreference {
    private RoutePreference() {}

    /** Returns the inputs of {@link #betterElsewhere} and {@link #awaitsStandIn}; none for a node that needs neither. */
    static List<Object> inputs(StepContext step) {
        if (!step.settings().bgp()) {
            return List.of();
        }
        boolean faulty = step.gossip()
                        .own()
                        .content()
                        .report()
                        .filter(report -> !report.wantsOut().isEmpty()
                                || report.faults().stream()
                                        .anyMatch(fault -> fault.confirmed()
                                                || fault.kind().scope() == NodeFault.Scope.PATH))
                        .isPresent()
                || NodeRanking.of(step).isHeldDown(step.settings().self(), _ -> true);
        boolean leaving = !step.announcement().vips().isEmpty()
                && step.log()
                        .cluster()
                        .nodes()
                        .maintenance(step.settings().self())
                        .isPresent();
        return faulty || leaving ? NodeRanking.of(step).inputs() : List.of();
    }

    /** Returns true if only this node announces a VIP, and a node in reserve is about to. */
    static boolean awaitsStandIn(StepContext step) {
        NodeRanking ranking = NodeRanking.of(step);
        List<NodeId> peers = ranking.forwarders().stream()
                .filter(node -> !node.equals(step.settings().self()) && ranking.isHeard(node))
                .toList();
        return step.announcement().vips().stream()
                .anyMatch(vip -> peers.stream().anyMatch(node -> ranking.standsIn(node, vip))
                        && peers.stream()
                                .flatMap(node -> ranking.report(node).stream())
                                .noneMatch(report -> report.announces(vip)));
    }

    /** Returns this node's fault for a VIP that a better node announces; empty if this node should announce it. */
    static Optional<String> betterElsewhere(NodeRanking ranking, NodeId self, IpAddress vip) {
        Rank own = rankForRoute(ranking, self, vip);
        boolean outranked = own.fitness() != Fitness.FIT
                && own.obstacle().isEmpty()
                && ranking.forwarders().stream()
                        .anyMatch(node -> ranking.justifiesMove(own, node, ranking.rank(node, vip)));
        return outranked ? Optional.of(own.reason()) : Optional.empty();
    }

    /** To announce a withheld VIP again is a move to this node, which needs passed path checks and no hold-down, like any other. */
    private static Rank rankForRoute(NodeRanking ranking, NodeId self, IpAddress vip) {
        Rank confirmed = ranking.confirmedRank(self, vip);
        return ranking.report(self).filter(report -> report.announces(vip)).isPresent()
                ? confirmed
                : ranking.rank(self, vip)
                        .without(kind -> kind.scope() != NodeFault.Scope.PATH
                                && !confirmed.has(kind)
                                && !ranking.isHeldDown(self, kind::equals));
    }

    /**
     * Returns true if this node is stale and should let its route lease expire, so that the watchdog demotes its routes.
     * It never withdraws them, because the silent nodes may be dead.
     */
    static boolean yields(StepContext step) {
        NodeRanking ranking = NodeRanking.of(step);
        Rank own = ranking.rank(step.settings().self());
        if (!ranking.lacksLog(step.settings().self())) {
            return false;
        }
        boolean outranked = ranking.forwarders().stream()
                .anyMatch(node -> ranking.justifiesMove(own, node, ranking.rank(node))
                        && ranking.report(node).filter(NodeReport::announced).isPresent());
        // Without spare routes, a demotion is a withdrawal.
        return outranked
                || (step.announcement()
                                .exports()
                                .filter(RouteExports::demotable)
                                .isPresent()
                        && mayBeCutOff(step, ranking));
    }

    /** Returns true if the voters that have fallen silent since this node's last entry could commit without it. */
    private static boolean mayBeCutOff(StepContext step, NodeRanking ranking) {
        return step.settings().voters().stream()
                        .filter(node ->
                                !ranking.isHeard(node) && !step.log().cluster().isFailedOver(node))
                        .count()
                >= step.settings().majority();
    }
}
