package io.quorumlb.node.core.raft.state;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * Extrapolates the replicated clock between the Raft entries that carry it.
 *
 * @param at the local time at which this node first saw the current value
 * @param term the term in which this node last advanced the clock as leader; -1 if never
 * @param committedAt the local time of the last entry of any kind; empty if this node has only replayed entries
 */
public record ReplicatedClock(MonotonicTime at, long term, Optional<MonotonicTime> committedAt) {
    public static ReplicatedClock initial(MonotonicTime now) {
        return new ReplicatedClock(now, -1, Optional.empty());
    }

    /** Returns the clock after new entries were applied. */
    public ReplicatedClock advanced(ClusterState old, ClusterState next, MonotonicTime now) {
        return next.requests().clockMillis() == old.requests().clockMillis()
                ? this
                : new ReplicatedClock(now, term, committedAt);
    }

    /** Returns the clock after a node that had caught up applied an entry, which was therefore committed just now. */
    public ReplicatedClock committed(MonotonicTime now) {
        return new ReplicatedClock(at, term, Optional.of(now));
    }

    public ReplicatedClock proposedIn(long inTerm) {
        return new ReplicatedClock(at, inTerm, committedAt);
    }

    /** Returns the replicated clock plus the local time elapsed since it was seen, in milliseconds since the epoch. */
    public long estimate(ClusterState cluster, MonotonicTime now) {
        long clock = cluster.requests().clockMillis();
        long passed = Math.max(0, now.since(at).toMillis());
        return clock > Long.MAX_VALUE - passed ? Long.MAX_VALUE : clock + passed;
    }
}
