package io.quorumlb.node.core.memo;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The timer of a check that runs on request, with a minimum time between runs. It sets no deadline without a request.
 *
 * @param notBefore the earliest time of the next run
 * @param requested true if a run is needed
 */
public record CheckTimer(MonotonicTime notBefore, boolean requested) {
    /** Returns a timer that is due at the given time. */
    public static CheckTimer at(MonotonicTime time) {
        return new CheckTimer(time, true);
    }

    /** Returns this timer with a run requested. */
    public CheckTimer request() {
        return at(notBefore);
    }

    /** Returns the time of the requested run; empty without a request. */
    public Optional<MonotonicTime> dueAt() {
        return requested ? Optional.of(notBefore) : Optional.empty();
    }

    public boolean isDue(MonotonicTime now) {
        return requested && now.reached(notBefore);
    }
}
