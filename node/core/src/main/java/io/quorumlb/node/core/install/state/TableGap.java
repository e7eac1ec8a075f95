package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A period in which the switch missed copies of connections, and the progress of its repair.
 *
 * @param reason the cause, as a clause
 * @param lasting the kind of the cause that still lasts, which may be milder than an earlier one; empty if none does
 * @param since the time at which the cause began or ended, or at which the Raft log was last stalled
 * @param merged the peers whose tables were written since then
 * @param failures the number of failed transfers since then, by peer
 * @param source the peer of the transfer in progress
 * @param nextAt the deadline of that transfer; without one, the earliest start of the next
 */
@RecordBuilder
public record TableGap(
        Kind kind,
        String reason,
        Optional<Kind> lasting,
        MonotonicTime since,
        SortedSet<NodeId> merged,
        SortedMap<NodeId, Integer> failures,
        Optional<NodeId> source,
        MonotonicTime nextAt)
        implements TableGapBuilder.With {
    public TableGap {
        merged = Collections.unmodifiableSortedSet(new TreeSet<>(merged));
        failures = Collections.unmodifiableSortedMap(new TreeMap<>(failures));
    }

    /** The gap's effect on the node's traffic. If two gaps meet, the later constant applies. */
    public enum Kind {
        /** The switch may have received every copy. The node keeps its traffic. */
        POSSIBLE,
        /** Entries are missing, but the node has to keep its traffic. */
        TOLERATED,
        /** Entries are missing. The node leaves its traffic to a peer that can take it. */
        CERTAIN
    }

    /** Returns a gap whose cause has just ended. */
    public static TableGap of(Kind kind, String reason, MonotonicTime now) {
        return new TableGap(
                kind, reason, Optional.empty(), now, new TreeSet<>(), new TreeMap<>(), Optional.empty(), now);
    }

    /** Returns true while a cause lasts, so that no transfer can close the gap. */
    public boolean ongoing() {
        return lasting.isPresent();
    }

    /** Returns the number of failed transfers from all peers. */
    public int failureCount() {
        return failures.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Records that a peer's table was written. */
    public TableGap afterMerge(NodeId peer, MonotonicTime now) {
        SortedSet<NodeId> more = new TreeSet<>(merged);
        more.add(peer);
        return with().merged(more).source(Optional.empty()).nextAt(now).build();
    }

    /** Records a failed transfer. */
    public TableGap afterFailure(NodeId peer, MonotonicTime retryAt) {
        SortedMap<NodeId, Integer> more = new TreeMap<>(failures);
        more.merge(peer, 1, Integer::sum);
        return with().failures(more).source(Optional.empty()).nextAt(retryAt).build();
    }
}
