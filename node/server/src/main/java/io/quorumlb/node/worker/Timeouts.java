package io.quorumlb.node.worker;

import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Timeouts that are nearly always cancelled. Unlike with the JDK's schedulers, a cancellation never wakes the thread, and
 * a new timeout wakes it only if it is due before the thread would wake anyway. Thread-safe.
 */
public final class Timeouts {
    /** The instance for all probes of the process. */
    public static final Timeouts SHARED = new Timeouts();

    private static final Logger LOG = LoggerFactory.getLogger(Timeouts.class);
    private static final long NEVER = Long.MAX_VALUE;

    private final long origin = System.nanoTime();
    private final NavigableSet<Timeout> pending = new TreeSet<>(
            Comparator.<Timeout>comparingLong(timeout -> timeout.dueAt).thenComparingLong(timeout -> timeout.number));
    private final Thread thread = Thread.ofPlatform().daemon().name("timeouts").unstarted(this::run);
    private long wakeAt = NEVER;
    private long started;
    private long signals;

    Timeouts() {}

    /** A started timeout. */
    public final class Timeout {
        private final long dueAt;
        private final long number;
        private final Runnable action;

        private Timeout(long dueAt, long number, Runnable action) {
            this.dueAt = dueAt;
            this.number = number;
            this.action = action;
        }

        /** Returns true if this call has prevented the action. */
        public boolean cancel() {
            synchronized (Timeouts.this) {
                return pending.remove(this);
            }
        }
    }

    /** Runs the action after the delay, unless it is cancelled. The action must not block. */
    public synchronized Timeout start(Duration delay, Runnable action) {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
        var timeout = new Timeout(now() + delay.toNanos(), started++, action);
        pending.add(timeout);
        if (timeout.dueAt < wakeAt) {
            wakeAt = timeout.dueAt;
            signals++;
            LockSupport.unpark(thread);
        }
        return timeout;
    }

    /** Returns the number of new timeouts that have woken the thread. */
    synchronized long signals() {
        return signals;
    }

    private long now() {
        return System.nanoTime() - origin;
    }

    private void run() {
        while (true) {
            try {
                next().run();
            } catch (RuntimeException | Error e) {
                LOG.error("the action of a timeout failed", e);
            }
        }
    }

    /** Returns the action that is due, or else the wait for the next one. */
    private synchronized Runnable next() {
        long now = now();
        if (!pending.isEmpty() && pending.first().dueAt <= now) {
            return pending.removeFirst().action;
        }
        if (wakeAt <= now) {
            wakeAt = pending.isEmpty() ? NEVER : pending.first().dueAt;
        }
        long nanos = wakeAt - now;
        return () -> LockSupport.parkNanos(nanos);
    }
}
