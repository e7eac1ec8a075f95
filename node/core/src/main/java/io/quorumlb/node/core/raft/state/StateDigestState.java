package io.quorumlb.node.core.raft.state;

import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The progress and result of the committed-state digest check.
 *
 * @param index the last applied Raft index
 * @param since the time at which that index was applied
 * @param requestedAt the time of the last digest request, or the process start
 * @param known the last digest; empty before the first
 * @param mismatch a description of the mismatch with the majority; empty if none is known
 */
public record StateDigestState(
        long index, MonotonicTime since, MonotonicTime requestedAt, Optional<CommittedDigest> known, String mismatch) {
    public static StateDigestState initial(MonotonicTime now) {
        return new StateDigestState(0, now, now, Optional.empty(), "");
    }

    /** Returns true if this node's state differs from the majority's. Such a node neither leads nor serves reads. */
    public boolean diverged() {
        return !mismatch.isEmpty();
    }

    public StateDigestState at(long applied, MonotonicTime now) {
        return new StateDigestState(applied, now, requestedAt, known, mismatch);
    }

    public StateDigestState requested(MonotonicTime now) {
        return new StateDigestState(index, since, now, known, mismatch);
    }

    public StateDigestState with(CommittedDigest digest) {
        return new StateDigestState(index, since, requestedAt, Optional.of(digest), mismatch);
    }

    public StateDigestState withMismatch(String found) {
        return new StateDigestState(index, since, requestedAt, known, found);
    }
}
