package io.quorumlb.simulation;

import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Runs many seeds on all CPUs, one thread per run. */
final class SeedRunner {
    private SeedRunner() {}

    /** Passes the items to the action, on all CPUs. No item starts after an exception. */
    static <T> void forEach(Iterator<T> items, Consumer<T> action) {
        var stop = new AtomicBoolean();
        Callable<Boolean> worker = () -> {
            try {
                for (Optional<T> item = next(items); item.isPresent(); item = next(items)) {
                    action.accept(item.get());
                    if (stop.get()) {
                        break;
                    }
                }
                return true;
            } finally {
                stop.set(true);
            }
        };
        int threads = Runtime.getRuntime().availableProcessors();
        try (ExecutorService workers = Executors.newFixedThreadPool(threads)) {
            for (Future<Boolean> part : workers.invokeAll(Collections.nCopies(threads, worker))) {
                var _ = part.get();
            }
        } catch (InterruptedException e) {
            stop.set(true);
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a run has thrown an exception", e.getCause());
        }
    }

    private static <T> Optional<T> next(Iterator<T> items) {
        synchronized (items) {
            return items.hasNext() ? Optional.of(items.next()) : Optional.empty();
        }
    }
}
