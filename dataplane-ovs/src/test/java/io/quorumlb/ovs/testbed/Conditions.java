package io.quorumlb.ovs.testbed;

import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Polls the state of real switches. */
public final class Conditions {
    private static final Duration LIMIT = Await.HANG;
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private Conditions() {}

    /** Waits until the condition holds, and fails the test if it does not in time. */
    public static void await(Callable<Boolean> condition) {
        await(condition, () -> "the condition does not hold");
    }

    /** Waits until the condition holds, and otherwise fails the test with a description of the state. */
    public static void await(Callable<Boolean> condition, Callable<String> state) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        try {
            while (!condition.call()) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError("timed out: " + state.call());
                }
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }
}
