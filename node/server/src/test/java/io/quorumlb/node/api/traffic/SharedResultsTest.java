package io.quorumlb.node.api.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SharedResultsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void equalKeysShareAResultForOneSecond() {
        var results =
                new SharedResults<String, Integer>(() -> new MonotonicTime(nanos.get()), _ -> runs.incrementAndGet());
        assertEquals(1, results.get("a"));
        nanos.set(Duration.ofMillis(999).toNanos());
        assertEquals(1, results.get("a"));
        assertEquals(2, results.get("b"));
        nanos.set(Duration.ofSeconds(1).toNanos());
        assertEquals(3, results.get("a"));
    }

    @Test
    void callerJoinsARunningComputation() {
        var started = new CompletableFuture<Void>();
        var secondCalled = new CompletableFuture<Void>();
        var results = new SharedResults<String, Integer>(
                () -> {
                    if (started.isDone()) {
                        secondCalled.complete(null);
                    }
                    return new MonotonicTime(0);
                },
                _ -> {
                    started.complete(null);
                    secondCalled.join();
                    return runs.incrementAndGet();
                });
        var first = CompletableFuture.supplyAsync(() -> results.get("a"), Thread::startVirtualThread);
        started.join();
        assertEquals(1, results.get("a"));
        assertEquals(1, first.join());
    }
}
