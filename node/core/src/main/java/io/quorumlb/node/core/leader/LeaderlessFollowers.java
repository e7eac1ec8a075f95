package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Detects nodes that gossip with the leader but report having no leader. A leader that sends a snapshot to a paused
 * node may wait forever for the response and stop replicating to it; a new leader starts over. A leader steps down at
 * most once per such node. If that does not help, the network path is broken.
 */
final class LeaderlessFollowers {
    /** A node start or an election takes a few seconds. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    /** The limit while clients need the node. */
    private static final Duration NEEDED_LIMIT = Duration.ofSeconds(3);

    private LeaderlessFollowers() {}

    /** Returns a node that a different leader might be able to replicate to. */
    static Optional<NodeId> check(StepContext step) {
        NodeState state = step.state();
        SortedMap<NodeId, MonotonicTime> leaderless = new TreeMap<>();
        SortedSet<NodeId> steppedDownFor = new TreeSet<>(step.leaderTasks().steppedDownFor());
        for (NodeId node : state.settings().nodes()) {
            if (node.equals(step.settings().self())) {
                continue;
            }
            Optional<NodeReport> report =
                    ClusterViews.view(state, node, step.now).freshReport();
            if (report.filter(LeaderlessFollowers::hasNoLeader).isPresent()) {
                leaderless.put(node, step.leaderTasks().leaderless().getOrDefault(node, step.now));
            } else if (report.isPresent()) {
                steppedDownFor.remove(node);
            }
        }
        step.setLeaderless(leaderless, steppedDownFor);
        return leaderless.entrySet().stream()
                .filter(entry -> step.now.since(entry.getValue()).compareTo(LIMIT) > 0
                        && !steppedDownFor.contains(entry.getKey()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns a leaderless forwarder that would serve better than every node that receives the Raft log. */
    static Optional<NodeId> needed(StepContext step) {
        SortedMap<NodeId, MonotonicTime> leaderless = step.leaderTasks().leaderless();
        return leaderless.entrySet().stream()
                .filter(entry -> step.now.reached(entry.getValue().plus(NEEDED_LIMIT)))
                .map(Map.Entry::getKey)
                .filter(step.settings().forwarders()::contains)
                .filter(node -> {
                    NodeRanking ranking = NodeRanking.of(step);
                    return ranking.forwarders().stream()
                            .filter(other -> !leaderless.containsKey(other))
                            .allMatch(other -> ranking.confirmedRank(other)
                                    .hasFaultBeyond(ranking.rank(node).inService()));
                })
                .findFirst();
    }

    static String describe(NodeId node) {
        return "node %s receives no Raft log from this leader".formatted(node);
    }

    /** Allows another step-down for the nodes that a lasting leader reaches, because the last one helped. */
    static void forgetServed(StepContext step) {
        if (!step.leaderTasks().steppedDownFor().isEmpty() && LeaderFaults.followsLastingLeader(step)) {
            SortedSet<NodeId> unserved = new TreeSet<>(step.leaderTasks().steppedDownFor());
            unserved.removeIf(node -> ClusterViews.view(step.state(), node, step.now)
                    .freshReport()
                    .filter(report -> !hasNoLeader(report))
                    .isPresent());
            step.setLeaderless(step.leaderTasks().leaderless(), unserved);
        }
    }

    private static boolean hasNoLeader(NodeReport report) {
        return report.leadership() instanceof Leadership.Searching;
    }
}
