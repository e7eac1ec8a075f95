package io.quorumlb.consensus.raft;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Tells a lasting failure of the Raft server's monitor from a race. Ratis reads its state without a lock, and throws if
 * it is asked for the role of a leader that has seen a higher term but has not stepped down yet. Not thread-safe.
 */
final class MonitorFailures {
    static final Duration TOLERATED = Duration.ofSeconds(10);

    private OptionalLong since = OptionalLong.empty();

    void onSuccess() {
        since = OptionalLong.empty();
    }

    /** Records a failed check, and returns true if none has succeeded for too long. */
    boolean onFailure(long nanos) {
        since = OptionalLong.of(since.orElse(nanos));
        return nanos - since.getAsLong() > TOLERATED.toNanos();
    }
}
