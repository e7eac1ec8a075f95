package io.quorumlb.node.connection;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.ThreadPriority;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads that serve calls of clients. They are the system's, not virtual ones: these give way to each other only when they wait,
 * so a call that computes would keep probes, peers and the lease waiting.
 */
public final class CallThreads {
    private static final Logger LOG = LoggerFactory.getLogger(CallThreads.class);

    /** More calls than that are not served at once; what is refused needs a thread for a moment only. */
    private static final int THREADS_MAX = 1_200;

    private static final int IDLE_SECONDS = 30;

    private CallThreads() {}

    /**
     * Returns a service that runs each task at once.
     *
     * @param name what the threads' names begin with
     */
    public static ExecutorService open(String name) {
        return new ThreadPoolExecutor(
                0,
                THREADS_MAX,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().daemon().name(name, 0).factory(),
                CallThreads::beyond);
    }

    /**
     * Returns a service with one thread that computes, and gets little of a processor that others want. It must start no
     * threads: these would get as little.
     *
     * @param name of the thread
     */
    public static ExecutorService yielding(String name) {
        var one = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> Thread.ofPlatform().daemon().name(name).unstarted(() -> {
                    giveWay();
                    task.run();
                }));
        one.allowCoreThreadTimeOut(true);
        return one;
    }

    private static void giveWay() {
        try {
            ThreadPriority.lower();
        } catch (LinuxException e) {
            LOG.warn("a thread that should give way to others does not: {}", e.getMessage());
        }
    }

    /** A task that nobody runs would leave its caller without an answer. */
    private static void beyond(Runnable task, ThreadPoolExecutor threads) {
        if (threads.isShutdown()) {
            throw new RejectedExecutionException("the node is stopping");
        }
        Thread.ofVirtual().name("call-beyond").start(task);
    }
}
