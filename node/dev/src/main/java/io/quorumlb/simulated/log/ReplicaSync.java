package io.quorumlb.simulated.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Syncs a replica's storage after a random delay, and holds back the actions that need its writes to be durable. */
final class ReplicaSync {
    private final ReplicaStorage disk;
    private final LogSettings settings;
    private final ReplicaProcess process;
    private final Random random;
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean scheduled;

    ReplicaSync(ReplicaStorage disk, LogSettings settings, ReplicaProcess process, Random random) {
        this.disk = disk;
        this.settings = settings;
        this.process = process;
        this.random = random;
    }

    /** Starts a sync if there are unsynced writes. */
    void start() {
        if (process.has(ReplicaFault.STALLED_DISK)) {
            return;
        }
        if (settings.syncMax().isZero()) {
            finish();
        } else if (!scheduled && disk.hasUnsyncedWrites()) {
            scheduled = true;
            process.after(Duration.ofNanos(random.nextLong(settings.syncMax().toNanos())), () -> {
                scheduled = false;
                finish();
            });
        }
    }

    private void finish() {
        disk.sync();
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Runnable::run);
    }

    /** Runs an action once all writes so far are durable; immediately if they are. */
    void whenDurable(Runnable action) {
        start();
        if ((scheduled || disk.hasUnsyncedWrites()) && settings.waitsForSync()) {
            waiting.add(action);
        } else {
            action.run();
        }
    }

    /** Returns the last index that counts as durable. */
    long durableIndex() {
        return settings.waitsForSync() ? disk.syncedIndex() : disk.lastIndex();
    }
}
