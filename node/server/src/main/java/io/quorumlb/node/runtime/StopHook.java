package io.quorumlb.node.runtime;

import io.quorumlb.linux.system.FatalSignals;
import io.quorumlb.node.core.departure.AnnouncedRestart;
import io.quorumlb.node.core.departure.PlannedStop;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the JVM's exit on SIGTERM, SIGINT or SIGHUP until the loop has finished a {@link PlannedStop}, and on SIGUSR1 until a
 * peer knows of the {@link AnnouncedRestart}.
 */
final class StopHook implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("node");

    /** Applies only if the loop hangs. */
    private static final Duration LIMIT = PlannedStop.LIMIT.plusSeconds(3);

    private final Controller controller;
    private final CountDownLatch finished = new CountDownLatch(1);
    private final CountDownLatch announced = new CountDownLatch(1);

    StopHook(Controller controller) {
        this.controller = controller;
        Runtime.getRuntime().addShutdownHook(new Thread(this::awaitHandover, "planned-stop"));
        FatalSignals.runBefore("USR1", this::awaitAnnouncement);
    }

    /** Releases the exit if the last step has finished the handover. */
    void onStep() {
        if (PlannedStop.isFinished(controller.state())) {
            finished.countDown();
        }
        if (AnnouncedRestart.isConfirmed(controller.state(), controller.now())) {
            announced.countDown();
        }
    }

    private void awaitAnnouncement() {
        controller.deliver(new NodeEvent.RestartRequested());
        try {
            var _ = announced.await(AnnouncedRestart.LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitHandover() {
        controller.deliver(new NodeEvent.StopRequested());
        try {
            if (!finished.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("exiting without a handover: the event loop does not respond");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** A loop that has ended hands nothing over. */
    @Override
    public void close() {
        finished.countDown();
    }
}
