package io.quorumlb.consensus.raft;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.util.LifeCycle;

/**
 * Pauses the state machine for a received snapshot, once the previous one is loaded.
 *
 * <p>Ratis 3.3.1 forgets a reload that is requested during another ({@code StateMachineUpdater.reload}). Its apply
 * thread then spins on entries that the second snapshot has purged. A joining node gets two snapshots in a row if the
 * leader changes during its join, which every join causes.
 */
final class SnapshotPause {
    private static final Duration POLL = Duration.ofMillis(5);

    private SnapshotPause() {}

    /**
     * Waits for a pending reload, then pauses.
     *
     * @param reloaded true once Ratis has recorded the index of the snapshot that was loaded last
     * @param limit ends the wait if Ratis failed to publish the previous snapshot, so that no reload follows
     */
    static void begin(LifeCycle cycle, BooleanSupplier reloaded, Duration limit) {
        long start = System.nanoTime();
        while (isReloading(cycle, reloaded)
                && System.nanoTime() - start < limit.toNanos()
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        if (cycle.compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
            cycle.transition(LifeCycle.State.PAUSED);
        }
    }

    private static boolean isReloading(LifeCycle cycle, BooleanSupplier reloaded) {
        return switch (cycle.getCurrentState()) {
            case PAUSED, STARTING -> true;
            case RUNNING -> !reloaded.getAsBoolean();
            default -> false;
        };
    }
}
