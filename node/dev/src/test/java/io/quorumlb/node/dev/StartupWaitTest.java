package io.quorumlb.node.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A slow start is reported, never given up. */
class StartupWaitTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final StartupWait wait =
            new StartupWait(new PrintStream(printed, true, StandardCharsets.UTF_8), Duration.ZERO);

    @Test
    void waitOutlastsItsIntervalAndReportsProgress() throws InterruptedException {
        var checks = new AtomicInteger();

        wait.until("the nodes", () -> checks.incrementAndGet() > 3);

        String text = printed.toString(StandardCharsets.UTF_8);
        assertEquals(3, text.lines().count());
        assertTrue(text.startsWith("still waiting for the nodes"), text);
    }

    @Test
    void interruptEndsTheWait() {
        Thread.currentThread().interrupt();

        assertThrows(InterruptedException.class, () -> wait.until("the nodes", () -> false));
    }
}
