package io.quorumlb.node.worker;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Starts each task at once: on one of a few reused platform threads, or on a virtual thread if those are busy.
 *
 * <p>On an idle node, each wait of a virtual thread wakes a timer thread, a poller and a carrier, whereas a platform thread
 * wakes only itself. Under load those threads are awake anyway, and thousands of platform threads would cost memory.
 */
public final class Workers extends AbstractExecutorService {
    static final int PLATFORM_THREADS_MAX = 16;

    private static final int IDLE_SECONDS = 60;

    private final ExecutorService overflow;
    private final ExecutorService pool;

    /**
     * Creates an executor that has no thread yet.
     *
     * @param name the prefix of the thread names
     */
    public Workers(String name) {
        ExecutorService virtual = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name(name, PLATFORM_THREADS_MAX).factory());
        overflow = virtual;
        pool = new ThreadPoolExecutor(
                0,
                PLATFORM_THREADS_MAX,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().daemon().name(name, 0).factory(),
                (task, _) -> virtual.execute(task));
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    @Override
    public void shutdown() {
        overflow.shutdown();
        pool.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        return Stream.concat(overflow.shutdownNow().stream(), pool.shutdownNow().stream())
                .toList();
    }

    @Override
    public boolean isShutdown() {
        return overflow.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return overflow.isTerminated() && pool.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        long end = System.nanoTime() + unit.toNanos(timeout);
        return overflow.awaitTermination(timeout, unit)
                && pool.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
}
