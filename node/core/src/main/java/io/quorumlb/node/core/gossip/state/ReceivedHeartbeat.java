package io.quorumlb.node.core.gossip.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;

/**
 * A heartbeat and its arrival time.
 *
 * @param heartbeat the heartbeat as received
 * @param at the arrival time
 */
public record ReceivedHeartbeat(Heartbeat heartbeat, MonotonicTime at) {
    /** Returns the heartbeat's age, including the time since its arrival. */
    public Duration age(MonotonicTime now) {
        return heartbeat.age().plus(now.since(at));
    }

    public Heartbeat asOf(MonotonicTime now) {
        return heartbeat.agedBy(now.since(at));
    }
}
