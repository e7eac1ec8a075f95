package io.quorumlb.node.api.event;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.proto.v1.WatchRequest;
import io.quorumlb.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles Watch. Each watcher has its own thread and reads the journal at its own pace, so a watcher that stops reading
 * is disconnected without affecting the others.
 */
public final class WatchHandler {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHandler.class);
    private static final int WATCHERS_MAX = 512;
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(10);
    private static final Duration SLOW_MAX = Duration.ofSeconds(10);

    /** Under a stream of commits a watcher wakes up this often, so that its responses share TLS records and system calls. */
    private static final long BATCH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The wake-ups without delay after a quiet period. */
    private static final int BURST = 10;

    private final ChangeJournal journal;
    private final Duration slowMax;
    private final SharedResponses responses = new SharedResponses();
    private final Semaphore permits = new Semaphore(WATCHERS_MAX);

    public WatchHandler(ChangeJournal journal) {
        this(journal, SLOW_MAX);
    }

    /** Creates a handler with a custom timeout for slow watchers. */
    public WatchHandler(ChangeJournal journal, Duration slowMax) {
        this.journal = journal;
        this.slowMax = slowMax;
    }

    /** Returns the current number of watchers. */
    public int watchers() {
        return WATCHERS_MAX - permits.availablePermits();
    }

    /** Starts streaming and returns immediately. The stream lasts until the caller cancels it. */
    public void start(WatchRequest request, ServerCallStreamObserver<WatchResponse> response) {
        if (!permits.tryAcquire()) {
            response.onError(ApiErrors.tooManyWatchers(WATCHERS_MAX));
            return;
        }
        var watcher = new Watcher(request, response);
        // Not a virtual thread: encoding a large change would occupy a carrier thread that probes need.
        Thread thread = Thread.ofPlatform().daemon().name("watch").unstarted(watcher);
        response.setOnReadyHandler(watcher.ready::release);
        response.setOnCancelHandler(thread::interrupt);
        // The server closes the call when the caller's credentials expire.
        response.setOnCloseHandler(thread::interrupt);
        thread.start();
    }

    private final class Watcher implements Runnable {
        private final WatchRequest request;
        private final ServerCallStreamObserver<WatchResponse> response;

        /** Released when the transport is ready for more responses. */
        private final Semaphore ready = new Semaphore(0);

        /** The earliest time of the next wake-up; lies in the past while the burst is not used up. */
        private long nextBatchNanos = System.nanoTime() - BURST * BATCH_INTERVAL_NANOS;

        Watcher(WatchRequest request, ServerCallStreamObserver<WatchResponse> response) {
            this.request = request;
            this.response = response;
        }

        @Override
        public void run() {
            try {
                stream();
            } catch (StatusRuntimeException e) {
                response.onError(e);
            } catch (InterruptedException _) {
                // The call is closed, so there is no error to send.
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                LOG.error("watch failed with an internal error", e);
                response.onError(ApiErrors.internalError());
            } finally {
                permits.release();
            }
        }

        private void stream() throws InterruptedException {
            long lastIndex = request.hasAfterIndex() ? request.getAfterIndex() : journal.index();
            ChangeJournal.Page page = journal.after(lastIndex, Duration.ZERO);
            while (true) {
                if (!page.complete()) {
                    throw ApiErrors.compacted(lastIndex, page.since());
                }
                for (ChangeJournal.Entry entry : page.entries()) {
                    send(responses.of(entry));
                }
                if (page.entries().isEmpty()) {
                    send(WatchResponse.newBuilder()
                            .setIndex(page.index())
                            .setRevision(page.revision())
                            .build());
                }
                lastIndex = page.index();
                pace();
                page = journal.after(lastIndex, HEARTBEAT_INTERVAL);
            }
        }

        private void pace() throws InterruptedException {
            long now = System.nanoTime();
            nextBatchNanos = now + Math.max(nextBatchNanos - now, -BURST * BATCH_INTERVAL_NANOS) + BATCH_INTERVAL_NANOS;
            TimeUnit.NANOSECONDS.sleep(nextBatchNanos - now);
        }

        private void send(WatchResponse message) throws InterruptedException {
            while (!response.isReady()) {
                if (!ready.tryAcquire(slowMax.toNanos(), TimeUnit.NANOSECONDS) && !response.isReady()) {
                    throw ApiErrors.slowWatcher(slowMax, message.getIndex());
                }
            }
            response.onNext(message);
        }
    }
}
