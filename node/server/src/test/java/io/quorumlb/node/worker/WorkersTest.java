package io.quorumlb.node.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WorkersTest {
    private static final int TASKS = 100;

    @Test
    void blockedTasksAllRunOnFewPlatformThreadsAndEndAtShutdown() throws InterruptedException {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        var running = new CountDownLatch(TASKS);
        var interrupted = new AtomicInteger();
        try (var workers = new Workers("test-")) {
            for (int i = 0; i < TASKS; i++) {
                workers.execute(() -> {
                    threads.add(Thread.currentThread());
                    running.countDown();
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException _) {
                        interrupted.incrementAndGet();
                    }
                });
            }
            running.await();
            workers.shutdownNow();
            assertThrows(RejectedExecutionException.class, () -> workers.execute(() -> {}));
        }
        assertEquals(TASKS, interrupted.get());
        assertEquals(
                Workers.PLATFORM_THREADS_MAX,
                threads.stream().filter(thread -> !thread.isVirtual()).count());
    }
}
