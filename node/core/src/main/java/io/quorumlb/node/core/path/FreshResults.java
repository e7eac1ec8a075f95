package io.quorumlb.node.core.path;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.feature.Feature;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** The nodes' responses to one request for {@link FreshChecks}, as one node sees them. */
public final class FreshResults {
    private final ClusterState cluster;
    private final NodeRanking ranking;
    private final long request;
    private final SortedSet<Integer> pools;

    /** The nodes that can take traffic. */
    private final List<NodeId> working;

    /** @param pools the IDs of the pools whose traffic moves; empty for all */
    public FreshResults(NodeState state, long request, SortedSet<Integer> pools, MonotonicTime now) {
        this.cluster = state.cluster();
        this.ranking = NodeRanking.of(state, now);
        this.request = request;
        this.pools = pools;
        this.working = ranking.forwarders().stream()
                .filter(node -> ranking.rank(node).obstacle().isEmpty())
                .toList();
    }

    /**
     * Returns true once all nodes have completed the request and have a result for each other's failures. The ranking then
     * tells a banned node from the others.
     */
    public boolean isSettled() {
        return working.stream().allMatch(this::hasCompleted)
                && working.stream()
                        .flatMap(node -> paths(node).blocked().keySet().stream())
                        .filter(path -> movingPool(path).isPresent())
                        .allMatch(path -> working.stream()
                                .map(this::paths)
                                .allMatch(report -> report.blocked().containsKey(path)
                                        || report.passed().contains(path)));
    }

    /** Returns the reason why traffic must not move from its holder to a target; empty if it may. */
    public Optional<String> objection(NodeId target, NodeId holder) {
        if (!hasCompleted(target)) {
            return Optional.of("node %s has not passed its path checks yet".formatted(target));
        }
        return failures(target, holder).values().stream().findFirst();
    }

    /** Returns the reason why some pool would have no good node without this one; empty if all would. */
    public Optional<String> objectionToDeparture(NodeId leaving) {
        if (!working.contains(leaving)) {
            return Optional.empty(); // Its clients have nothing to lose.
        }
        List<SortedMap<Integer, String>> failures = new ArrayList<>();
        for (NodeId node : working) {
            if (node.equals(leaving)) {
                continue;
            }
            if (!hasCompleted(node)) {
                return objection(node, leaving); // The ranking could choose it.
            }
            failures.add(failures(node, leaving));
        }
        return failures.stream()
                .limit(1)
                .flatMap(first -> first.keySet().stream())
                .filter(pool -> failures.stream().allMatch(ofNode -> ofNode.containsKey(pool)))
                .findFirst()
                .map(pool -> String.join(
                        "; ", failures.stream().map(ofNode -> ofNode.get(pool)).toList()));
    }

    /** A node of the previous release does not know requests, and counts with its routine checks. */
    private boolean hasCompleted(NodeId node) {
        return paths(node).fresh().completed().contains(request)
                || ranking.report(node)
                        .filter(report -> !Feature.FRESH_PATH_CHECKS.isEnabledAt(report.featureLevel()))
                        .isPresent();
    }

    /** Returns, by pool ID, a message for a path that is blocked for the target but not for the holder. */
    private SortedMap<Integer, String> failures(NodeId target, NodeId holder) {
        SortedMap<Integer, String> failures = new TreeMap<>();
        paths(target)
                .blocked()
                .forEach((path, blocked) -> movingPool(path)
                        .filter(_ -> !paths(holder).blocked().containsKey(path))
                        .ifPresent(pool -> BlockedMembers.describe(cluster.model(), path, blocked)
                                .ifPresent(text -> failures.putIfAbsent(
                                        pool, "node %s fails a path check: %s".formatted(target, text)))));
        return failures;
    }

    /** Returns the ID of a path's pool, if that moves and the path's member serves. */
    private Optional<Integer> movingPool(int path) {
        int member = PathIds.memberOf(path);
        return cluster.model()
                .members()
                .find(member)
                .map(Member::poolId)
                .filter(pool -> pools.isEmpty() || pools.contains(pool))
                .filter(pool -> cluster.generation(pool)
                        .filter(table -> table.serves(member))
                        .isPresent());
    }

    private PathReport paths(NodeId node) {
        return ranking.report(node).map(report -> report.gateways().paths()).orElse(PathReport.NONE);
    }
}
