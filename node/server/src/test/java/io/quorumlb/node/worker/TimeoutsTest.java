package io.quorumlb.node.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class TimeoutsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Timeouts timeouts = new Timeouts();
    private final BlockingQueue<String> expired = new LinkedBlockingQueue<>();

    private Timeouts.Timeout start(Duration delay, String name) {
        return timeouts.start(delay, () -> expired.add(name));
    }

    @Test
    void cancelledTimeoutsWakeTheThreadOnce() {
        for (int i = 0; i < 1000; i++) {
            assertTrue(start(HOUR, "cancelled").cancel());
        }
        assertEquals(1, timeouts.signals());
    }

    @Test
    void shorterTimeoutOvertakesALongerOne() throws InterruptedException {
        Timeouts.Timeout slow = start(HOUR, "slow");
        Timeouts.Timeout fast = start(Duration.ofMillis(1), "fast");
        assertEquals("fast", expired.take());
        assertFalse(fast.cancel());
        assertTrue(slow.cancel());
    }

    @Test
    void timeoutExpiresAfterACancelledOne() throws InterruptedException {
        synchronized (timeouts) {
            assertTrue(start(Duration.ofMillis(1), "cancelled").cancel());
            var _ = start(Duration.ofMillis(5), "kept");
        }
        assertEquals("kept", expired.take());
    }

    @Test
    void failedActionDoesNotStopTheOthers() throws InterruptedException {
        var _ = timeouts.start(Duration.ZERO, () -> {
            throw new IllegalStateException("expected by the test");
        });
        var _ = start(Duration.ofMillis(1), "later");
        assertEquals("later", expired.take());
    }
}
