package io.quorumlb.consensus.raft;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Batches the callers of a blocking request. One request runs at a time, and each caller gets the result of a request
 * that began after its call. Thread-safe.
 */
final class SharedRequest<T> {
    private final Supplier<T> request;
    private final Executor threads;
    private CompletableFuture<T> last = new CompletableFuture<>();
    private boolean queued;

    SharedRequest(Supplier<T> request, Executor threads) {
        this.request = request;
        this.threads = threads;
        last.cancel(false);
    }

    /** Returns the result of the next request that begins. */
    synchronized CompletableFuture<T> next() {
        if (!queued) {
            queued = true;
            last = last.handleAsync((_, _) -> run(), threads);
        }
        return last;
    }

    private T run() {
        synchronized (this) {
            queued = false;
        }
        return request.get();
    }
}
