package io.quorumlb.node.core.gossip.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;

/**
 * A heartbeat and its arrival time.
 *
 * @param heartbeat the heartbeat as received
 * @param at the arrival time
 * @param queued the part of its age that is an upper bound on its time in this node's queues
 */
public record ReceivedHeartbeat(Heartbeat heartbeat, MonotonicTime at, Duration queued) {
    /** Creates a heartbeat that was not queued. */
    public ReceivedHeartbeat(Heartbeat heartbeat, MonotonicTime at) {
        this(heartbeat, at, Duration.ZERO);
    }

    /** Returns the heartbeat's age, including the time since its arrival. */
    public Duration age(MonotonicTime now) {
        return heartbeat.age().plus(now.since(at));
    }

    /** Returns the time at which the next heartbeat is due, if this one came without delay. */
    public MonotonicTime nextDue() {
        return at.plus(heartbeat.next());
    }

    public Heartbeat asOf(MonotonicTime now) {
        return heartbeat.agedBy(now.since(at));
    }
}
