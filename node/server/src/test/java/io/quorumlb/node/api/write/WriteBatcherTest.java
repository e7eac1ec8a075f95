package io.quorumlb.node.api.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WriteBatcherTest {
    private static final Duration FOREVER = Duration.ofHours(1);

    private final WriteBatcher batcher = new WriteBatcher();
    private volatile String phase = "busy";

    @BeforeEach
    void startUnbatchedWrites() throws InterruptedException {
        for (int i = 0; i < WriteBatcher.UNBATCHED_MAX; i++) {
            batcher.begin(FOREVER);
        }
    }

    @Test
    void allWaitingWritesStartWhenARunningOneEnds() throws Exception {
        List<Future<String>> writes = List.of(write(), write(), write());
        phase = "ended";
        batcher.end();

        for (Future<String> write : writes) {
            assertEquals("ended", write.get());
        }
    }

    @Test
    void theFirstTimeoutStartsTheWholeBatch() throws Exception {
        Future<String> write = write();
        phase = "timed out";
        batcher.begin(Duration.ofMillis(1));

        assertEquals("timed out", write.get());
    }

    @Test
    void anInterruptedWriteDoesNotCountAsRunning() throws Exception {
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> batcher.begin(FOREVER));
        batcher.end();

        assertEquals("busy", write().get());
    }

    /** Returns once a new write waits or has started. The result is the phase in which it started. */
    private Future<String> write() {
        var task = new FutureTask<>(() -> {
            batcher.begin(FOREVER);
            return phase;
        });
        Thread thread = Thread.ofPlatform().daemon().start(task);
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return task;
    }
}
