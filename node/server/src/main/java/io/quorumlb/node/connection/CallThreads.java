package io.quorumlb.node.connection;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.system.ThreadPriority;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executors for calls. They use platform threads: virtual threads yield only when they block, so a CPU-bound call would
 * delay probes and the route lease, and a burst of probes would delay gossip.
 */
public final class CallThreads {
    private static final Logger LOG = LoggerFactory.getLogger(CallThreads.class);

    /** Above the limit of concurrent calls. A rejected call needs its thread only briefly. */
    private static final int THREADS_MAX = 1_200;

    private static final int IDLE_SECONDS = 30;

    private CallThreads() {}

    /**
     * Returns an executor that starts each task immediately.
     *
     * @param name the prefix of the thread names
     */
    public static ExecutorService open(String name) {
        return new ThreadPoolExecutor(
                0,
                THREADS_MAX,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().daemon().name(name, 0).factory(),
                CallThreads::runOnOverflow);
    }

    /**
     * Returns an executor with one low-priority thread for CPU-bound work. Its tasks must not start threads, which
     * would inherit the priority.
     *
     * @param name the thread name
     */
    public static ExecutorService lowPriority(String name) {
        var executor = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> Thread.ofPlatform().daemon().name(name).unstarted(() -> {
                    lowerPriority();
                    task.run();
                }));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /**
     * Adapts an executor for gRPC, which must be able to run tasks after a shutdown too: a dropped task would never
     * release the buffer of its message.
     */
    public static Executor forGrpc(ExecutorService threads) {
        return task -> {
            try {
                threads.execute(task);
            } catch (RejectedExecutionException _) {
                Thread.ofVirtual().name("call-after-stop").start(task);
            }
        };
    }

    private static void lowerPriority() {
        try {
            ThreadPriority.lower();
        } catch (LinuxException e) {
            LOG.warn("cannot lower the thread's priority: {}", e.getMessage());
        }
    }

    /** Runs the task on a virtual thread, because dropping it would leave its caller without a response. */
    private static void runOnOverflow(Runnable task, ThreadPoolExecutor threads) {
        if (threads.isShutdown()) {
            throw new RejectedExecutionException("the node is stopping");
        }
        Thread.ofVirtual().name("call-beyond").start(task);
    }
}
