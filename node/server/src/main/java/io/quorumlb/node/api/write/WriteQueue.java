package io.quorumlb.node.api.write;

import io.grpc.Context;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the writes that a node has in flight; the others wait in arrival order. Without the limit, writes time out in
 * Raft's queue, their retries lengthen that queue, and health changes wait behind them.
 */
final class WriteQueue {

    /** Enough for concurrent writes to share a Raft log entry. */
    static final int IN_FLIGHT_MAX = 64;

    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private final Semaphore permits = new Semaphore(IN_FLIGHT_MAX, true);

    /** Waits for the current call's turn, and leaves it time for the write. Returns false on timeout. */
    boolean enter() throws InterruptedException {
        return permits.tryAcquire(withinHalfOfDeadline(WAIT_MAX).toNanos(), TimeUnit.NANOSECONDS);
    }

    private static Duration withinHalfOfDeadline(Duration limit) {
        return Optional.ofNullable(Context.current().getDeadline())
                .map(deadline ->
                        Duration.ofNanos(Math.min(deadline.timeRemaining(TimeUnit.NANOSECONDS) / 2, limit.toNanos())))
                .orElse(limit);
    }

    /** Ends a turn. */
    void leave() {
        permits.release();
    }
}
