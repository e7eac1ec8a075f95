package io.quorumlb.storm.run.record;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Waits for conditions that only polling can observe. */
public final class Poll {
    private static final Duration INTERVAL = Duration.ofMillis(700);

    private Poll() {}

    /**
     * Repeats a check until it finds no problem or the time has passed.
     *
     * @return the last problem; empty if the condition holds
     */
    public static Optional<String> until(Duration limit, Supplier<Optional<String>> problem) {
        long start = System.nanoTime();
        Optional<String> last = problem.get();
        while (last.isPresent() && System.nanoTime() - start < limit.toNanos()) {
            Signal.pause(INTERVAL);
            last = problem.get();
        }
        return last;
    }

    /**
     * The same for a condition that the storm cannot do without.
     *
     * @param failure begins the error message, such as "the lab has not converged"
     * @throws IllegalStateException if the problem remains
     */
    public static void require(String failure, Duration limit, Supplier<Optional<String>> problem) {
        until(limit, problem).ifPresent(last -> {
            throw new IllegalStateException("%s after %s s: %s".formatted(failure, limit.toSeconds(), last));
        });
    }
}
