package io.quorumlb.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for a condition that must come true. The caller cannot choose the limit, which only ends a hang. */
public final class Await {
    /** The limit of every wait for something that must happen. It is below the timeout of a test. */
    public static final Duration HANG = Duration.ofMinutes(2);

    private static final Duration POLL = Duration.ofMillis(20);

    private Await() {}

    /** Polls until the condition holds. An exception of the condition fails the test. */
    public static void until(String description, Callable<Boolean> condition) {
        until(() -> description, condition);
    }

    /** As {@link #until(String, Callable)}, with a description of the state at the time of the failure. */
    public static void until(Supplier<String> description, Callable<Boolean> condition) {
        long deadline = System.nanoTime() + HANG.toNanos();
        try {
            while (!condition.call()) {
                if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                    throw new AssertionError("gave up waiting for " + description.get());
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        } catch (Exception e) {
            throw new AssertionError("failed while waiting for " + description.get(), e);
        }
    }
}
