package io.quorumlb.node.core.state;

import io.quorumlb.node.core.state.record.CommittedDigest;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * What this node has found its copy of all that is committed to be.
 *
 * @param index last log entry applied
 * @param since when it was
 * @param askedAt when its digest was asked for last, or the start
 * @param known the last digest; empty before the first
 * @param trouble how it differs from that of most nodes; empty if it does not, as far as is known
 */
public record CommittedState(
        long index, MonotonicTime since, MonotonicTime askedAt, Optional<CommittedDigest> known, String trouble) {
    static CommittedState initial(MonotonicTime now) {
        return new CommittedState(0, now, now, Optional.empty(), "");
    }

    /** Returns true if this node's state differs from the majority's. Such a node neither leads nor serves reads. */
    public boolean diverged() {
        return !trouble.isEmpty();
    }

    public CommittedState at(long applied, MonotonicTime now) {
        return new CommittedState(applied, now, askedAt, known, trouble);
    }

    public CommittedState asked(MonotonicTime now) {
        return new CommittedState(index, since, now, known, trouble);
    }

    public CommittedState with(CommittedDigest digest) {
        return new CommittedState(index, since, askedAt, Optional.of(digest), trouble);
    }

    public CommittedState judged(String found) {
        return new CommittedState(index, since, askedAt, known, found);
    }
}
