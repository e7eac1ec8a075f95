package io.quorumlb.node.peer;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets many threads wait for a change of a value that can only be polled. The oldest waiter polls for all of them, so
 * that a backlog of waiters takes no CPU time from the work that they wait for.
 */
final class SharedPoll<T> {
    private final Supplier<T> source;
    private final Duration interval;
    private final SequencedSet<Waiter> waiters = new LinkedHashSet<>();

    SharedPoll(Supplier<T> source, Duration interval) {
        this.source = source;
        this.interval = interval;
    }

    /** Registers a waiter, which the caller must close. */
    Waiter join() {
        var waiter = new Waiter(source.get());
        synchronized (this) {
            waiters.add(waiter);
        }
        return waiter;
    }

    private synchronized void leave(Waiter waiter) {
        boolean polled = polls(waiter);
        waiters.remove(waiter);
        if (polled && !waiters.isEmpty()) {
            waiters.getFirst().wake();
        }
    }

    private synchronized boolean polls(Waiter waiter) {
        return waiters.getFirst() == waiter;
    }

    private synchronized void wakeOutdated(T value) {
        waiters.stream().filter(waiter -> !waiter.value.equals(value)).forEach(Waiter::wake);
    }

    /** One thread's registration. */
    final class Waiter implements AutoCloseable {
        private final Semaphore signals = new Semaphore(0);
        private volatile T value;

        private Waiter(T value) {
            this.value = value;
        }

        /** Returns the value at the end of the last wait, or at the registration. */
        T value() {
            return value;
        }

        /** Ends the current or the next wait. Any thread may call it. */
        void wake() {
            signals.release();
        }

        /** Waits until the value changes, {@link #wake} is called or the time is over. May return earlier. */
        void await(long nanos) throws InterruptedException {
            boolean polls = polls(this);
            boolean _ = signals.tryAcquire(polls ? Math.min(nanos, interval.toNanos()) : nanos, TimeUnit.NANOSECONDS);
            value = source.get();
            if (polls) {
                wakeOutdated(value);
            }
        }

        @Override
        public void close() {
            leave(this);
        }
    }
}
