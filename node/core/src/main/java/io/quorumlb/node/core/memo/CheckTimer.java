package io.quorumlb.node.core.memo;

import io.quorumlb.node.core.time.MonotonicTime;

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

    public boolean isDue(MonotonicTime now) {
        return requested && now.reached(notBefore);
    }
}
