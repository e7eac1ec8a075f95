package io.quorumlb.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Retries an operation that may fail at once, so that a fixed number of attempts would cover no time. */
public final class Retry {
    private static final Duration LIMIT = Await.HANG;
    private static final Duration PAUSE = Duration.ofMillis(50);

    private Retry() {}

    /** Returns true as soon as an attempt does, or false after 30 s. */
    public static boolean succeeds(Callable<Boolean> attempt) throws Exception {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!attempt.call()) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        return true;
    }
}
