package io.quorumlb.kube.runtime;

import io.quorumlb.kube.reconcile.Inventory;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Carries updates from other threads to the thread that owns the inventory. A full inbox blocks the sender, because no update may be lost. */
final class Inbox {
    private static final int CAPACITY = 16_384;

    private final BlockingQueue<Consumer<Inventory>> updates = new ArrayBlockingQueue<>(CAPACITY);
    private final Inventory inventory;

    Inbox(Inventory inventory) {
        this.inventory = inventory;
    }

    void post(Consumer<Inventory> update) {
        try {
            updates.put(update);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Applies all queued updates, after waiting for the first one. */
    void drain(Duration wait) throws InterruptedException {
        for (var update = updates.poll(wait.toNanos(), TimeUnit.NANOSECONDS); update != null; update = updates.poll()) {
            update.accept(inventory);
        }
    }

    /** Applies updates until the inventory has the revision. Returns false after the timeout. */
    boolean awaitRevision(long revision, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (inventory.revision() < revision && deadline - System.nanoTime() > 0) {
            drain(Duration.ofNanos(deadline - System.nanoTime()));
        }
        return inventory.revision() >= revision;
    }
}
