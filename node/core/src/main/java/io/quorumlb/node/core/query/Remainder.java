package io.quorumlb.node.core.query;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.Carriers;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.NodeStanding;
import io.quorumlb.node.core.report.NodeStandings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The cluster without one of its nodes, as a node sees it.
 *
 * @param staying the others that vote and can go on
 * @param needed so many must, for anything to be decided
 * @param missing why the rest of them do not, a sentence each
 */
public record Remainder(SortedSet<NodeId> staying, int needed, List<String> missing) {
    /** Copies the collections. */
    public Remainder {
        staying = Collections.unmodifiableSortedSet(new TreeSet<>(staying));
        missing = List.copyOf(missing);
    }

    /**
     * Returns the voters that carry traffic without the node, which keeps its vote; a majority of all must. A voter
     * counts only if it carries every listener that the node carries.
     */
    public static Remainder without(NodeState state, NodeId node, MonotonicTime now) {
        SortedSet<NodeId> staying = new TreeSet<>();
        List<String> missing = new ArrayList<>();
        Carriers carriers = Carriers.of(state, now);
        for (NodeStanding standing : NodeStandings.of(state, now)) {
            if (!standing.node().equals(node)) {
                Optional<String> lacks = carriers.lacks(standing.node(), new TreeSet<>(List.of(node)));
                if (!standing.serving()) {
                    missing.add("%s carries no traffic (%s)".formatted(standing.node(), standing.reason()));
                } else if (lacks.isPresent()) {
                    missing.add(lacks.get());
                } else if (state.settings().voters().contains(standing.node())) {
                    staying.add(standing.node());
                }
            }
        }
        return new Remainder(staying, state.settings().majority(), missing);
    }

    /** Returns who decides once the node has no vote any more: a majority of the others has to. Afterwards nobody could give it back. */
    public static Remainder withoutVoteOf(NodeState state, NodeId node, MonotonicTime now) {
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
                boolean heard = ClusterViews.view(state, voter, now).reachable();
                missing.add("%s %s".formatted(voter, heard ? "has not caught up with the log" : "is not heard"));
            }
        }
        return new Remainder(staying, voters.size() / 2 + 1, missing);
    }

    /** Returns why the cluster could not go on so, for people; empty if it can. */
    public Optional<String> objection(NodeId node) {
        if (staying.size() >= needed) {
            return Optional.empty();
        }
        String left = staying.isEmpty()
                ? "without %s nobody else would be left".formatted(node)
                : "without %s only %s would be left, and %d nodes must be for anything to change"
                        .formatted(
                                node, staying.stream().map(NodeId::value).collect(Collectors.joining(" and ")), needed);
        return Optional.of(missing.isEmpty() ? left : left + ": " + String.join("; ", missing));
    }
}
