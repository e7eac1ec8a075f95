package io.quorumlb.node.api.write;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Group commit: writes that arrive while several others are running start together when those have ended. They then
 * share network packets, fsyncs and event loop steps on every node, so a write gets cheaper as the load rises.
 */
final class WriteBatcher {
    /** The number of writes that run without waiting for each other. */
    static final int UNBATCHED_MAX = 2;

    private CountDownLatch nextBatch = new CountDownLatch(1);
    private int running;
    private int waiting;

    /**
     * Waits until the write may start. Unless this method throws, the caller must call {@link #end}.
     *
     * @param limit the time after which the write's batch starts although earlier writes are still running
     */
    void begin(Duration limit) throws InterruptedException {
        CountDownLatch batch;
        synchronized (this) {
            if (running < UNBATCHED_MAX) {
                running++;
                return;
            }
            waiting++;
            batch = nextBatch;
        }
        try {
            if (!batch.await(limit.toNanos(), TimeUnit.NANOSECONDS)) {
                start(batch);
            }
        } catch (InterruptedException e) {
            start(batch);
            end();
            throw e;
        }
    }

    /** Records that a write has ended. */
    synchronized void end() {
        running--;
        if (running < UNBATCHED_MAX && waiting > 0) {
            start(nextBatch);
        }
    }

    private synchronized void start(CountDownLatch batch) {
        if (batch.getCount() > 0) {
            running += waiting;
            waiting = 0;
            nextBatch = new CountDownLatch(1);
            batch.countDown();
        }
    }
}
