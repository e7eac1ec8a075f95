package io.quorumlb.node.core.state;

import io.quorumlb.node.core.state.record.CommittedDigest;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The progress and result of the committed-state digest check.
 *
 * @param index the last applied Raft index
 * @param since the time at which that index was applied
 * @param askedAt the time of the last digest request, or the process start
 * @param known the last digest; empty before the first
 * @param trouble a description of the mismatch with the majority; empty if none is known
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
