package io.quorumlb.node.core.state.record;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;

/**
 * A beat and when it came.
 *
 * @param beat as received
 * @param at when
 */
public record HeardHeartbeat(Heartbeat beat, MonotonicTime at) {
    /** Returns its age, the time it has waited here included. */
    public Duration age(MonotonicTime now) {
        return beat.age().plus(now.since(at));
    }

    public Heartbeat asOf(MonotonicTime now) {
        return beat.older(now.since(at));
    }
}
