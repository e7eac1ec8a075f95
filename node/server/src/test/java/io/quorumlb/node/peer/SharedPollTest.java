package io.quorumlb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class SharedPollTest {
    private static final long FOREVER = TimeUnit.HOURS.toNanos(1);

    private final AtomicBoolean changed = new AtomicBoolean();
    private final SharedPoll<Boolean> poll = new SharedPoll<>(changed::get, Duration.ofMillis(1));

    @Test
    void laterWaitersSleepUntilTheOldestSeesAChange() throws Exception {
        try (var oldest = poll.join()) {
            Future<Integer> wakeUps = startWaiter();
            for (int i = 0; i < 20; i++) {
                oldest.await(FOREVER);
            }
            changed.set(true);
            oldest.await(FOREVER);

            assertEquals(1, wakeUps.get());
        }
    }

    @Test
    void theNextWaiterTakesOverWhenTheOldestLeaves() throws Exception {
        Future<Integer> wakeUps;
        try (var _ = poll.join()) {
            wakeUps = startWaiter();
            changed.set(true);
        }

        assertEquals(1, wakeUps.get());
    }

    /** Returns once a new thread waits for the change. The result is the number of its wake-ups. */
    private Future<Integer> startWaiter() {
        var task = new FutureTask<>(() -> {
            int wakeUps = 0;
            try (var waiter = poll.join()) {
                for (; !waiter.value(); wakeUps++) {
                    waiter.await(FOREVER);
                }
            }
            return wakeUps;
        });
        Thread thread = Thread.ofPlatform().daemon().start(task);
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return task;
    }
}
