package io.quorumlb.node.core.time;

import java.time.Duration;

/**
 * An instant on this process's monotonic clock. It is meaningless to other processes.
 *
 * @param nanos nanoseconds since an arbitrary origin; only differences are meaningful
 */
public record MonotonicTime(long nanos) {
    /** Returns this instant plus the duration. */
    public MonotonicTime plus(Duration duration) {
        return new MonotonicTime(nanos + duration.toNanos());
    }

    /** Returns the time from the other instant to this one; negative if the other is later. */
    public Duration since(MonotonicTime other) {
        return Duration.ofNanos(nanos - other.nanos);
    }

    /** Returns the earlier of this instant and the other. */
    public MonotonicTime min(MonotonicTime other) {
        return reached(other) ? other : this;
    }

    /** Returns true if this instant is at or after the other. */
    public boolean reached(MonotonicTime other) {
        return nanos - other.nanos >= 0;
    }
}
