package io.quorumlb.node.api.write;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets the writes that are valid at only one revision take turns once they conflict. Otherwise only one of N parallel
 * plans would commit in each round. Writes through other nodes still interfere, but each such conflict means that
 * another write has committed. Without conflicts nothing waits here.
 */
final class PlanningTurns {
    /** The maximum number of plans per request. */
    static final int ATTEMPTS_MAX = 250;

    private static final Duration TIME_MAX = Duration.ofSeconds(60);

    private final Semaphore turn = new Semaphore(1, true);

    /** Starts the attempts of the current call. They leave a tenth of its time for the last one and the response. */
    Attempts start() {
        long nanos = Optional.ofNullable(Context.current().getDeadline())
                .map(deadline -> Math.min(deadline.timeRemaining(TimeUnit.NANOSECONDS) / 10 * 9, TIME_MAX.toNanos()))
                .orElse(TIME_MAX.toNanos());
        return new Attempts(Deadline.after(nanos, TimeUnit.NANOSECONDS));
    }

    /** The attempts of one request. Not thread-safe. */
    final class Attempts implements AutoCloseable {
        private final Deadline end;
        private boolean hasTurn;

        private Attempts(Deadline end) {
            this.end = end;
        }

        /** Returns true if another attempt may follow the given one, which counts from 1. */
        boolean mayFollow(int attempt) {
            return attempt < ATTEMPTS_MAX && !end.isExpired();
        }

        /** Waits behind the writes that take turns, and returns true if there were any. */
        boolean joinOthers() throws InterruptedException {
            if (hasTurn || end.isExpired() || (turn.availablePermits() > 0 && !turn.hasQueuedThreads())) {
                return false;
            }
            awaitNextTurn();
            return true;
        }

        /** Goes to the end of the queue, so that a write that keeps failing does not block the others. */
        void awaitNextTurn() throws InterruptedException {
            close();
            hasTurn = turn.tryAcquire(end.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
        }

        @Override
        public void close() {
            if (hasTurn) {
                hasTurn = false;
                turn.release();
            }
        }
    }
}
