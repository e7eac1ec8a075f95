package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a run stop in order on SIGINT, SIGTERM or SIGHUP. The JVM then exits with 128 plus the signal's number, once this
 * is closed.
 */
final class Interruption implements AutoCloseable {
    /** Covers the end of the command and a last write to every node. */
    private static final Duration CLEANUP_MAX = Duration.ofSeconds(45);

    private final CountDownLatch requested = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread hook = new Thread(() -> {
        requested.countDown();
        boolean _ = await(closed, CLEANUP_MAX);
    });

    Interruption() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Waits for the time or a signal, and returns true if there has been a signal. */
    boolean awaitSignal(Duration time) {
        return await(requested, time);
    }

    /**
     * Waits for the time.
     *
     * @throws CommandFailure if there has been a signal
     */
    void pause(Duration time) {
        if (awaitSignal(time)) {
            throw new CommandFailure(ExitCode.FAILURE, "interrupted");
        }
    }

    private static boolean await(CountDownLatch latch, Duration time) {
        try {
            return latch.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The shutdown has begun, and the hook has just been released.
        }
    }
}
