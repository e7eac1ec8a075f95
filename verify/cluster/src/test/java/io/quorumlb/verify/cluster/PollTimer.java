package io.quorumlb.verify.cluster;

import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Polls a condition, and measures the elapsed time for the log. A condition that comes true late is no failure. */
final class PollTimer {
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(250).toNanos();

    private final long start = System.nanoTime();

    private PollTimer() {}

    /** Starts the clock. */
    static PollTimer start() {
        return new PollTimer();
    }

    /** Returns the time since the start. */
    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /**
     * Polls until the condition holds. The interval grows, because many checks start a process in a container. The result is accurate
     * to 2%.
     *
     * @param condition the condition, for the failure message
     * @param mismatch returns the mismatch, or empty once the condition holds; an exception counts as a mismatch
     * @return the time from the start until the first successful check
     * @throws AssertionError with the last mismatch, after {@link Await#HANG}
     */
    Duration until(String condition, Supplier<Optional<String>> mismatch) {
        return until(condition, Duration.ZERO, mismatch);
    }

    /** As {@link #until(String, Supplier)}, for something that takes about {@code usual} on an idle host. That only extends the wait. */
    Duration until(String condition, Duration usual, Supplier<Optional<String>> mismatch) {
        Duration hang = elapsed().plus(usual).plus(Await.HANG);
        while (true) {
            Optional<String> last = ask(mismatch);
            Duration took = elapsed();
            if (last.isEmpty()) {
                return took;
            }
            if (took.compareTo(hang) > 0) {
                throw new AssertionError(
                        "%s: not so after %d ms: %s".formatted(condition, took.toMillis(), last.get()));
            }
            LockSupport.parkNanos(Math.clamp(took.toNanos() / 50, PAUSE_NANOS, PAUSE_NANOS_MAX));
        }
    }

    /** Asserts the condition repeatedly until the given time has passed since the start. */
    void always(String condition, Duration time, Supplier<Optional<String>> mismatch) {
        do {
            Optional<String> wrong = ask(mismatch);
            if (wrong.isPresent()) {
                throw new AssertionError("%s: not so after %d ms: %s"
                        .formatted(condition, elapsed().toMillis(), wrong.get()));
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        } while (elapsed().compareTo(time) < 0);
    }

    private static Optional<String> ask(Supplier<Optional<String>> mismatch) {
        try {
            return mismatch.get();
        } catch (RuntimeException e) {
            // A paused, dead or starting node responds later.
            return Optional.of(e.toString());
        }
    }
}
