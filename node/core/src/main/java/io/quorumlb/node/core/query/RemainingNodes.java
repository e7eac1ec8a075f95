package io.quorumlb.node.core.query;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.ForwardingNodes;
import io.quorumlb.node.core.report.NodeHealth;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.SourceNatGaps;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that remain if one node is taken out.
 *
 * @param staying the other voters that are able to continue
 * @param required the number of voters required for quorum
 * @param voters the number of voters on which that quorum is based
 * @param missing one message for each other node that does not count
 * @param takesTraffic false if only witnesses would remain to take the node's traffic
 */
public record RemainingNodes(
        SortedSet<NodeId> staying, int required, int voters, List<String> missing, boolean takesTraffic) {
    public RemainingNodes {
        staying = Collections.unmodifiableSortedSet(new TreeSet<>(staying));
        missing = List.copyOf(missing);
    }

    /**
     * Returns the voters that forward traffic without the node. The node keeps its vote, so a majority of all voters is
     * required. A voter counts only if it forwards every listener that the node forwards, or is a witness that
     * votes.
     */
    public static RemainingNodes without(NodeState state, NodeId node, MonotonicTime now) {
        SortedSet<NodeId> staying = new TreeSet<>();
        List<String> missing = new ArrayList<>();
        ForwardingNodes forwarding = ForwardingNodes.of(state, now);
        NodeRanking ranking = NodeRanking.of(state, now);
        boolean takesTraffic = state.settings().membership().isWitness(node);
        for (NodeHealth status : NodeHealthEvaluator.of(state, now)) {
            if (status.node().equals(node)) {
                continue;
            }
            NodeId other = status.node();
            Optional<String> problem = Optional.empty();
            if (!status.serving()) {
                problem = Optional.of(
                        status.witness()
                                ? "witness %s is unavailable (%s)".formatted(other, status.reason())
                                : "%s is not forwarding (%s)".formatted(other, status.reason()));
            } else if (!status.witness()) {
                problem = forwarding
                        .missingListener(other, new TreeSet<>(List.of(node)))
                        .or(() -> ranking.shortfall(other, node).map(reason -> other + " " + reason));
                takesTraffic |= problem.isEmpty();
            }
            problem.ifPresentOrElse(missing::add, () -> staying.add(other));
        }
        staying.retainAll(state.settings().voters());
        return new RemainingNodes(
                staying, state.settings().majority(), state.settings().voters().size(), missing, takesTraffic);
    }

    /**
     * Returns the voters that remain once the node loses its vote. A majority of them must be available, or the change
     * could never be reverted.
     */
    public static RemainingNodes withoutVoteOf(NodeState state, NodeId node, MonotonicTime now) {
        SortedSet<NodeId> voters = new TreeSet<>(state.settings().voters());
        voters.remove(node);
        SortedSet<NodeId> staying = new TreeSet<>();
        List<String> missing = new ArrayList<>();
        for (NodeId voter : voters) {
            if (ClusterViews.caughtUp(state, voter, now)
                    .filter(report -> !(report.leadership() instanceof Leadership.Searching))
                    .isPresent()) {
                staying.add(voter);
            } else {
                boolean reachable = ClusterViews.view(state, voter, now).reachable();
                missing.add(
                        "%s %s".formatted(voter, reachable ? "has not caught up with the Raft log" : "is unreachable"));
            }
        }
        return new RemainingNodes(staying, voters.size() / 2 + 1, voters.size(), missing, true);
    }

    /**
     * Returns one message for each other node in service whose connection table is not complete, and for each
     * node with source NAT connections that one of them lacks. Such a node may need the entries of the given one, and
     * would break the connections that it takes over.
     */
    public static List<String> incompleteTables(NodeState state, NodeId node, MonotonicTime now) {
        Stream<String> tables = ClusterViews.of(state, now).nodes().stream()
                .filter(view ->
                        !view.node().equals(node) && state.cluster().nodes().isForwarding(view.node()))
                .flatMap(view -> view
                        .freshReport()
                        .filter(report -> report.datapath().connected())
                        .flatMap(report -> report.datapath().table().describeGap())
                        .map(gap -> view.node() + " " + gap)
                        .stream());
        return state.settings().membership().isWitness(node)
                ? List.of()
                : Stream.concat(tables, SourceNatGaps.without(state, node, now).stream())
                        .toList();
    }

    /** Returns a message if the remaining nodes would not form a quorum or forward nothing; empty otherwise. */
    public Optional<String> quorumProblem(NodeId node) {
        if (staying.size() >= required && takesTraffic) {
            return Optional.empty();
        }
        String remaining = staying.isEmpty()
                ? "no other node"
                : "only " + staying.stream().map(NodeId::value).collect(Collectors.joining(" and "));
        String problem = staying.size() >= required
                ? "%s is the last node that forwards traffic".formatted(node)
                : "this would lose quorum (%d of %d required): without %s, %s would remain"
                        .formatted(required, voters, node, remaining);
        return Optional.of(missing.isEmpty() ? problem : problem + "; " + String.join("; ", missing));
    }
}
