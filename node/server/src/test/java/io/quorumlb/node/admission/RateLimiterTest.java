package io.quorumlb.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.admission.RateLimiter.Decision;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RateLimiterTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final RateLimiter.Key FLOOD = new RateLimiter.Key("flood", CallClass.WRITE, "");
    private static final Decision AT_ONCE = new Decision.Admit(Duration.ZERO);

    private long now = -7 * SECOND;
    private final RateLimiter limiter = new RateLimiter(now);

    @Test
    void nothingIsLimitedWithoutOverload() {
        for (int i = 0; i < 10_000; i++) {
            assertEquals(AT_ONCE, call(FLOOD, false));
        }
        assertEquals(OptionalDouble.empty(), limiter.limit(now));
    }

    @ParameterizedTest(name = "{0} callers, capacity {1}/s")
    @CsvSource({"1,5", "1,200", "32,5", "32,200"})
    void admittedRateFollowsTheCapacity(int callers, int capacity) {
        int backlog = 0;
        int total = 0;
        for (int second = 0; second < 90; second++) {
            int admitted = offer(callers, 1_024, backlog > 0);
            backlog = Math.clamp(backlog + admitted - capacity, 0, 64);
            total += second >= 30 ? admitted : 0;
        }
        double rate = total / 60.0;
        assertTrue(rate >= capacity * 0.5 && rate <= capacity * 1.1, () -> rate + " writes/s");
    }

    @Test
    void floodLeavesOtherCallersAndItsOwnUrgentCallsAlone() {
        for (int second = 0; second < 20; second++) {
            var _ = offer(1, 100, true);
        }
        assertInstanceOf(Decision.Reject.class, exhaust(new RateLimiter.Key("0", CallClass.WRITE, "")));
        for (int i = 0; i < RateLimiter.BURST; i++) {
            assertEquals(AT_ONCE, call(new RateLimiter.Key("other", CallClass.WRITE, ""), true));
            assertEquals(AT_ONCE, call(new RateLimiter.Key("0", CallClass.URGENT, "DrainMember"), true));
        }
    }

    @Test
    void sequentialCallerIsSlowedButNotRejected() {
        Duration delay = Duration.ZERO;
        for (int i = 0; i < 100; i++) {
            delay = assertInstanceOf(Decision.Admit.class, call(FLOOD, true)).delay();
            now += delay.plusMillis(20).toNanos();
        }
        assertTrue(delay.isPositive());
    }

    @Test
    void limitIsLiftedOnceNoCallerReachesIt() {
        var _ = offer(1, 100, true);
        assertTrue(limiter.limit(now).isPresent());
        now += 5 * SECOND;
        assertEquals(OptionalDouble.empty(), limiter.limit(now));
        assertEquals(1_000, offer(1, 1_000, false));
    }

    @Test
    void hintAndDelayGrowWithTheRejections() {
        Decision.Reject first = exhaust(FLOOD);
        Decision.Reject later =
                IntStream.range(0, 100).mapToObj(_ -> exhaust(FLOOD)).toList().getLast();

        assertEquals(Duration.ZERO, first.hold());
        assertTrue(first.retryAfter().compareTo(RateLimiter.RETRY_MAX) < 0);
        assertEquals(new Decision.Reject(RateLimiter.RETRY_MAX, Duration.ofMillis(500)), later);
    }

    @Test
    void largeResponseCountsAgainstTheNextCall() {
        assertEquals(AT_ONCE, call(FLOOD, true));
        limiter.charge(FLOOD, 8, now);
        assertInstanceOf(Decision.Reject.class, call(FLOOD, true));
    }

    /** Spreads calls evenly over one second and the callers, and returns the number admitted. */
    private int offer(int callers, int calls, boolean overloaded) {
        long start = now;
        int admitted = 0;
        for (int i = 0; i < calls; i++) {
            now = start + i * SECOND / calls;
            admitted += call(new RateLimiter.Key("" + i % callers, CallClass.WRITE, ""), overloaded)
                            instanceof Decision.Admit
                    ? 1
                    : 0;
        }
        now = start + SECOND;
        return admitted;
    }

    private Decision.Reject exhaust(RateLimiter.Key key) {
        while (true) {
            if (call(key, true) instanceof Decision.Reject rejection) {
                return rejection;
            }
        }
    }

    private Decision call(RateLimiter.Key key, boolean overloaded) {
        return limiter.admit(key, 1, RateLimiter.WAIT_MAX, overloaded, now);
    }
}
