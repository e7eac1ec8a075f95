package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.stream.Collectors;

/** How old that is which a node forwards by, and for how long nothing could be changed. */
public final class LastCommit {
    private LastCommit() {}

    /**
     * Returns when the last change was committed that has a time: a write, or a slot table; milliseconds since 1970, 0 before the first.
     * It is in the state itself, so that a node knows it that has started without the others.
     */
    public static long millis(ClusterState cluster) {
        return cluster.model().pools().keySet().stream()
                .flatMap(pool -> cluster.generation(pool).stream())
                .mapToLong(PoolGeneration::committedMillis)
                .reduce(cluster.requests().clockMillis(), Math::max);
    }

    /** Returns for how long the node has known no leader; zero while there is one, and while an election may be under way. */
    public static Duration leaderless(NodeState state, MonotonicTime now) {
        return state.log().frozen(now) ? now.since(state.log().leadershipSince()) : Duration.ZERO;
    }

    /**
     * Returns what a node finds of the cluster, for people; without a leader that is all there is to say.
     *
     * @param wallMillis now, since 1970
     */
    public static String verdict(NodeState state, ClusterView view, MonotonicTime now, long wallMillis) {
        Duration leaderless = leaderless(state, now);
        if (leaderless.isZero()) {
            return view.verdict();
        }
        long last = millis(state.cluster());
        String unreachable = view.nodes().stream()
                .filter(node -> !node.reachable())
                .map(node -> "; %s %s".formatted(node.node(), ClusterViews.unreachable(node)))
                .collect(Collectors.joining());
        return "FROZEN for %s, last commit %s: no leader, so nothing can be changed; forwarding goes on%s"
                .formatted(
                        words(leaderless),
                        last == 0
                                ? "at an unknown time"
                                : words(Duration.ofMillis(Math.max(0, wallMillis - last))) + " ago",
                        unreachable);
    }

    private static String words(Duration duration) {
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
