package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.ReadBack;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reports the age of the last commit and the time for which the cluster has had no leader. */
public final class LastCommit {
    private LastCommit() {}

    /**
     * Returns the time of the last timestamped commit, a write or a generation, in milliseconds since the epoch; 0
     * before the first. The time is part of the replicated state, so a node that starts without its peers knows it too.
     */
    public static long millis(ClusterState cluster) {
        return cluster.model().pools().keySet().stream()
                .flatMap(pool -> cluster.generation(pool).stream())
                .mapToLong(PoolGeneration::committedMillis)
                .reduce(cluster.requests().clockMillis(), Math::max);
    }

    /**
     * Returns the time for which the node has had no leader; zero while it has one or an election may still be running.
     */
    public static Duration leaderless(NodeState state, MonotonicTime now) {
        return state.log().frozen(now) ? now.since(state.log().leadershipSince()) : Duration.ZERO;
    }

    /**
     * Returns the one-line cluster summary. Without a leader it reports only that condition and the unreachable nodes.
     *
     * @param wallMillis the current time in milliseconds since the epoch
     */
    public static String summary(NodeState state, ClusterView view, MonotonicTime now, long wallMillis) {
        Duration leaderless = leaderless(state, now);
        if (leaderless.isZero()) {
            return view.summary();
        }
        String unreachable = view.nodes().stream()
                .filter(node -> !node.reachable())
                .map(node -> "; %s %s".formatted(node.node(), ClusterViews.describeUnreachable(node)))
                .collect(Collectors.joining());
        return "FROZEN for %s, last commit %s: no Raft leader, so changes are blocked; %s%s"
                .formatted(
                        format(leaderless),
                        age(state, now, wallMillis)
                                .map(age -> format(age) + " ago")
                                .orElse("at an unknown time"),
                        describeForwarding(state),
                        unreachable);
    }

    /** Many entries have no timestamp, such as those of a failover. A node knows their age if it saw them commit. */
    private static Optional<Duration> age(NodeState state, MonotonicTime now, long wallMillis) {
        long stamped = millis(state.cluster());
        return state.log()
                .clock()
                .committedAt()
                .map(now::since)
                .or(() -> stamped == 0
                        ? Optional.empty()
                        : Optional.of(Duration.ofMillis(Math.max(0, wallMillis - stamped))));
    }

    private static String describeForwarding(NodeState state) {
        String obstacle = state.takeover().obstacle();
        boolean empty = state.datapath()
                .snapshot()
                .filter(snapshot -> !ReadBack.hasPools(snapshot))
                .isPresent();
        if (obstacle.isEmpty() || (!empty && !state.takeover().standalone().installs())) {
            return "forwarding continues";
        }
        return "%s %s and %s"
                .formatted(state.settings().self(), empty ? "has an empty switch" : "has started alone", obstacle);
    }

    private static String format(Duration duration) {
        if (duration.toMinutes() == 0) {
            return "%d s".formatted(duration.toSeconds());
        }
        if (duration.toHours() == 0) {
            return "%d min %d s".formatted(duration.toMinutes(), duration.toSecondsPart());
        }
        return duration.toDays() == 0
                ? "%d h %d min".formatted(duration.toHours(), duration.toMinutesPart())
                : "%d d %d h".formatted(duration.toDays(), duration.toHoursPart());
    }
}
