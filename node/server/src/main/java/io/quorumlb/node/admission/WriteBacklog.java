package io.quorumlb.node.admission;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The admitted writes that have not ended. If many of them are late, the leader or its disk is the bottleneck, and a
 * further write would probably time out with an unknown result. Thread-safe.
 */
final class WriteBacklog {
    /** Longer than an election, and well below the 5 s after which a write gives up. */
    static final Duration LATE = Duration.ofSeconds(2);

    /** Single writes are slow for reasons of their own, such as their size. */
    static final int LATE_WRITES_MIN = 8;

    /** The oldest first. */
    private final Set<Write> writes = new LinkedHashSet<>();

    /** One write, compared by identity. */
    final class Write implements AutoCloseable {
        private final RateLimiter.Key key;
        private final long start;

        private Write(RateLimiter.Key key, long start) {
            this.key = key;
            this.start = start;
        }

        @Override
        public void close() {
            synchronized (WriteBacklog.this) {
                writes.remove(this);
            }
        }
    }

    /** Adds a write until the result is closed. */
    synchronized Write begin(RateLimiter.Key key, long now) {
        var write = new Write(key, now);
        writes.add(write);
        return write;
    }

    /** Returns true if many writes are late. */
    synchronized boolean isCongested(long now) {
        return writes.stream()
                .skip(LATE_WRITES_MIN - 1)
                .limit(1)
                .anyMatch(write -> now - write.start >= LATE.toNanos());
    }

    /** Returns true if the caller has a write of that class in progress. */
    synchronized boolean contains(RateLimiter.Key key) {
        return writes.stream().anyMatch(write -> write.key.equals(key));
    }
}
