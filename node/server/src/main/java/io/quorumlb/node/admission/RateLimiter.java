package io.quorumlb.node.admission;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * An adaptive rate limit, the same for every caller and class of calls. There is none until the node is overloaded. It
 * then halves each second until the overload ends, rises again, and is lifted once no caller reaches it. One limit for
 * all is max-min fair: it slows the busiest callers, and leaves those below it alone.
 *
 * <p>Rates are in {@linkplain CallCost units} per second, and times in nanoseconds. Thread-safe.
 */
final class RateLimiter {
    /** The units that a rested caller may use at once. */
    static final double BURST = 4;

    /** The rate that the busy callers share even if the overload has another cause than their calls. */
    static final double RATE_MIN = 1;

    static final Duration WAIT_MAX = Duration.ofSeconds(1);
    static final Duration RETRY_MIN = Duration.ofMillis(500);
    static final Duration RETRY_MAX = Duration.ofSeconds(3);

    private static final double SECOND = Duration.ofSeconds(1).toNanos();
    private static final long WINDOW = Duration.ofSeconds(1).toNanos();
    private static final long LIFT_AFTER = Duration.ofSeconds(5).toNanos();
    private static final double INCREASE = 1.25;

    /** The delay of a rejection, for each earlier one of the same window. */
    private static final Duration HOLD_STEP = Duration.ofMillis(10);

    private static final Duration HOLD_MAX = Duration.ofMillis(500);

    /** Holds the callers of the last few seconds, all of them authenticated. */
    private final Map<Key, Bucket> buckets = new HashMap<>();

    private OptionalDouble limit = OptionalDouble.empty();
    private long windowStart;
    private boolean overloadedInWindow;
    private long lastNeeded;

    /**
     * The owner of an allowance.
     *
     * @param method empty if all methods of the class share the allowance
     */
    record Key(String caller, CallClass kind, String method) {
        /** Urgent methods share nothing, so that polling one cannot block another. */
        static Key of(String caller, CallClass kind, String method) {
            return new Key(caller, kind, kind == CallClass.URGENT ? method : "");
        }
    }

    /** The decision about a call. */
    sealed interface Decision {
        /** The call may start after the delay. */
        record Admit(Duration delay) implements Decision {}

        /**
         * The call must not start.
         *
         * @param hold the delay of the rejection, which slows a client that ignores the hint and retries at once
         */
        record Reject(Duration retryAfter, Duration hold) implements Decision {}
    }

    /** A leaky bucket, with the counts of the current window. */
    private static final class Bucket {
        double level;
        long drainedAt;
        long lastCall;
        double used;
        double usedBefore;
        int rejected;
        int rejectedBefore;

        double recentRate() {
            return Math.max(used, usedBefore);
        }
    }

    RateLimiter(long now) {
        windowStart = now;
    }

    /**
     * Decides about a call, and charges it if it is admitted.
     *
     * @param waitMax the longest delay that the call can afford
     * @param overloaded true if the node is overloaded now
     */
    synchronized Decision admit(Key key, double units, Duration waitMax, boolean overloaded, long now) {
        adapt(overloaded, now);
        Bucket bucket = bucket(key, now);
        Duration wait = Duration.ZERO;
        if (limit.isPresent() && bucket.level > BURST) {
            lastNeeded = now;
            wait = seconds((bucket.level - BURST) / limit.getAsDouble());
        }
        if (wait.compareTo(waitMax) > 0) {
            return reject(bucket, wait);
        }
        add(bucket, units);
        return new Decision.Admit(wait);
    }

    /** Rejects a call for a reason other than its rate. */
    synchronized Decision reject(Key key, long now) {
        adapt(true, now);
        return reject(bucket(key, now), Duration.ZERO);
    }

    /** Charges a cost that became known after the call was admitted. */
    synchronized void charge(Key key, double units, long now) {
        add(bucket(key, now), units);
    }

    /** Returns the limit; empty if there is none. */
    synchronized OptionalDouble limit(long now) {
        return now - lastNeeded < LIFT_AFTER ? limit : OptionalDouble.empty();
    }

    private Decision reject(Bucket bucket, Duration wait) {
        // The calls that were rejected before this one return first.
        Duration ahead = seconds(Math.max(bucket.rejected, bucket.rejectedBefore) / limit.orElse(RATE_MIN));
        long retry = Math.clamp(wait.plus(ahead).toMillis(), RETRY_MIN.toMillis(), RETRY_MAX.toMillis());
        long hold = Math.min(HOLD_STEP.toMillis() * bucket.rejected, HOLD_MAX.toMillis());
        bucket.rejected++;
        return new Decision.Reject(Duration.ofMillis(retry), Duration.ofMillis(hold));
    }

    private void add(Bucket bucket, double units) {
        bucket.used += units;
        bucket.level += limit.isPresent() ? units : 0;
    }

    private Bucket bucket(Key key, long now) {
        Bucket bucket = buckets.computeIfAbsent(key, _ -> new Bucket());
        drain(bucket, now);
        bucket.lastCall = now;
        return bucket;
    }

    private void drain(Bucket bucket, long now) {
        bucket.level = limit.isEmpty() || bucket.level == 0
                ? 0
                : Math.max(0, bucket.level - Math.max(0, now - bucket.drainedAt) / SECOND * limit.getAsDouble());
        bucket.drainedAt = now;
    }

    private void adapt(boolean overloaded, long now) {
        limit = limit(now);
        if (now - windowStart >= WINDOW) {
            endWindow(now);
        }
        if (overloaded) {
            lastNeeded = now;
            if (limit.isEmpty()) {
                limit = OptionalDouble.of(halved(Double.MAX_VALUE));
                // The callers that caused the overload have had their burst. The offsets keep them from taking
                // their turns at the same moment.
                double offset = 0;
                for (Bucket bucket : buckets.values()) {
                    bucket.level = Math.min(bucket.recentRate(), BURST + offset);
                    offset += 1.0 / buckets.size();
                    bucket.drainedAt = now;
                }
            }
        }
        overloadedInWindow |= overloaded;
    }

    private void endWindow(long now) {
        buckets.values().forEach(bucket -> drain(bucket, now));
        buckets.values().removeIf(bucket -> bucket.level == 0 && now - bucket.lastCall >= LIFT_AFTER);
        if (limit.isPresent()) {
            double before = limit.getAsDouble();
            limit = OptionalDouble.of(overloadedInWindow ? halved(before) : before * INCREASE);
        }
        double seconds = (now - windowStart) / SECOND;
        for (Bucket bucket : buckets.values()) {
            // A lower limit must not turn the calls that are already waiting into a long debt. Only whole units are
            // forgiven, so that the callers keep their offsets.
            bucket.level -= Math.max(0, Math.floor(bucket.level - BURST - limit.orElse(0) * RETRY_MAX.toSeconds()));
            bucket.usedBefore = bucket.used / seconds;
            bucket.rejectedBefore = bucket.rejected;
            bucket.used = 0;
            bucket.rejected = 0;
        }
        windowStart = now;
        overloadedInWindow = false;
    }

    /** Returns half of the limit or of the busiest caller's rate, whichever is lower. */
    private double halved(double current) {
        double busiest =
                buckets.values().stream().mapToDouble(Bucket::recentRate).max().orElse(0);
        long busy = buckets.values().stream()
                .filter(bucket -> bucket.level >= BURST - 1)
                .count();
        return Math.max(Math.min(current, busiest) / 2, RATE_MIN / Math.max(1, busy));
    }

    private static Duration seconds(double seconds) {
        return Duration.ofNanos((long) (seconds * SECOND));
    }
}
