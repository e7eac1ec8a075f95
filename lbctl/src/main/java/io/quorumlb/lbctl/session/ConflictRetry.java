package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Rejection;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Repeats a read-check-write sequence whose expected revision another write has outdated. */
public final class ConflictRetry {
    private static final int ATTEMPTS_MAX = 50;

    /** The longest pause grows by this much with each conflict, so that parallel commands spread out. */
    private static final Duration PAUSE_STEP = Duration.ofMillis(20);

    private ConflictRetry() {}

    /**
     * Returns the result of the first attempt without a conflict.
     *
     * @throws CommandFailure the last conflict, or any other failure
     */
    public static <R> R run(Supplier<R> attempt) {
        for (int attempts = 1; ; attempts++) {
            try {
                return attempt.get();
            } catch (CommandFailure failure) {
                if (attempts == ATTEMPTS_MAX
                        || failure.rejection().filter(Rejection::isConflict).isEmpty()) {
                    throw failure;
                }
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(PAUSE_STEP.toNanos() * attempts));
            }
        }
    }
}
