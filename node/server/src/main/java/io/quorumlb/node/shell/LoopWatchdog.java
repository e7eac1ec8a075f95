package io.quorumlb.node.shell;

import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.log.StallClock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up leadership while the node's loop hangs. Raft's own threads would keep it the leader, although it decides
 * nothing. The service manager's watchdog restarts the controller later.
 */
public final class LoopWatchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LoopWatchdog.class);

    /** An idle loop steps every 500 ms. */
    private static final Duration BLOCKED_MAX = Duration.ofSeconds(2);

    /** A large change can keep the loop busy for seconds. */
    private static final Duration RUNNING_MAX = Duration.ofSeconds(5);

    /** If leadership returns this often, the other loops hang too. */
    private static final int TRANSFERS_MAX = 3;

    private final Supplier<Thread.State> loopState;
    private final Supplier<CompletableFuture<Boolean>> transfer;
    private final StallClock clock = new StallClock();
    private final AtomicBoolean stepped = new AtomicBoolean();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("loop-watchdog").unstarted(this::run);
    private Duration stalled = Duration.ZERO;
    private Duration blocked = Duration.ZERO;
    private int transfers;

    /** The transfer completes with false at once if the node does not lead. */
    LoopWatchdog(Supplier<Thread.State> loopState, Supplier<CompletableFuture<Boolean>> transfer) {
        this.loopState = loopState;
        this.transfer = transfer;
    }

    /** Watches the loop that is about to run on the calling thread. */
    public static LoopWatchdog start(ReplicatedLog log) {
        var watchdog =
                new LoopWatchdog(Thread.currentThread()::getState, () -> log.transferLeadership(Optional.empty()));
        watchdog.thread.start();
        return watchdog;
    }

    /** Records the end of a step. */
    public void onStep() {
        stepped.set(true);
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted()) {
            check(System.nanoTime());
            LockSupport.parkNanos(StallClock.PERIOD.toNanos());
        }
    }

    void check(long nanos) {
        Duration elapsed = clock.tick(nanos);
        if (stepped.getAndSet(false)) {
            stalled = Duration.ZERO;
            blocked = Duration.ZERO;
            transfers = 0;
            return;
        }
        stalled = stalled.plus(elapsed);
        blocked = loopState.get() == Thread.State.RUNNABLE ? blocked : blocked.plus(elapsed);
        boolean hung = blocked.compareTo(BLOCKED_MAX) >= 0 || stalled.compareTo(RUNNING_MAX) >= 0;
        if (hung && transfers < TRANSFERS_MAX && transfer.get().join()) {
            transfers++;
            LOG.warn(
                    "event=leader-hung transferred leadership because the event loop has stalled stalled_ms={}",
                    stalled.toMillis());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
