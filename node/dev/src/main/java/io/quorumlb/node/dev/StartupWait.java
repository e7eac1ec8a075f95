package io.quorumlb.node.dev;

import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Waits for a step of the dev cluster's start without a deadline: a busy host is slow, not broken. */
final class StartupWait {
    private static final Duration POLL = Duration.ofMillis(20);

    private final PrintStream out;
    private final Duration noticeInterval;

    /** A check that may block for a limited time. */
    @FunctionalInterface
    interface Condition {
        boolean holds() throws InterruptedException;
    }

    StartupWait(PrintStream out, Duration noticeInterval) {
        this.out = out;
        this.noticeInterval = noticeInterval;
    }

    /** Returns once the condition holds. Until then, prints the subject at each interval. */
    void until(String subject, Condition condition) throws InterruptedException {
        long start = System.nanoTime();
        long lastNotice = start;
        while (!condition.holds()) {
            long now = System.nanoTime();
            if (now - lastNotice >= noticeInterval.toNanos()) {
                lastNotice = now;
                out.printf(
                        "still waiting for %s after %d s; the host may be busy. Ctrl-C stops, --log shows the nodes' log%n",
                        subject, TimeUnit.NANOSECONDS.toSeconds(now - start));
            }
            Thread.sleep(POLL);
        }
    }
}
