package io.quorumlb.storm.run.record;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A flag that is raised once, and that threads can wait for. A storm stops its threads this way, never by interrupts. */
public final class Signal {
    private final CompletableFuture<Boolean> raised = new CompletableFuture<>();

    /** Waits for the whole time. */
    public static void pause(Duration time) {
        var _ = new Signal().await(time);
    }

    public void raise() {
        raised.complete(true);
    }

    public boolean isRaised() {
        return raised.isDone();
    }

    /** Waits until the flag is raised or the time has passed, and returns whether it is raised. */
    public boolean await(Duration time) {
        return within(time).join();
    }

    /** Runs an action once the flag is raised or the time has passed. */
    public void whenRaisedOrAfter(Duration time, Runnable action) {
        var _ = within(time).thenRun(action);
    }

    private CompletableFuture<Boolean> within(Duration time) {
        return raised.copy().completeOnTimeout(false, time.toNanos(), TimeUnit.NANOSECONDS);
    }
}
