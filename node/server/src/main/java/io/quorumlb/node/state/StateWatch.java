package io.quorumlb.node.state;

import io.quorumlb.node.core.state.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Holds the node's latest state. One thread publishes; any number read or wait. A waiter may miss intermediate states,
 * but never the latest.
 */
public final class StateWatch {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition published = lock.newCondition();
    private final List<Consumer<NodeState>> listeners = new CopyOnWriteArrayList<>();
    private final LongSupplier nanoTime;
    private volatile NodeState current;

    /** Creates a holder with an initial state. */
    public StateWatch(NodeState initial) {
        this(initial, System::nanoTime);
    }

    /** Creates a holder that measures its timeouts with the given clock. */
    public StateWatch(NodeState initial, LongSupplier nanoTime) {
        this.current = initial;
        this.nanoTime = nanoTime;
    }

    /** Returns the latest published state. */
    public NodeState current() {
        return current;
    }

    /** Replaces the state. Waiters' predicates do not run on this thread. */
    public void publish(NodeState next) {
        lock.lock();
        try {
            current = next;
            published.signalAll();
            listeners.forEach(listener -> listener.accept(next));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Passes the current state and each later one to a listener, one at a time. Unlike a permanent waiter, it costs no
     * wake-up per state.
     *
     * @param listener runs on the publishing thread; must be fast and must not throw
     * @return the action that removes the listener
     */
    public Runnable listen(Consumer<NodeState> listener) {
        lock.lock();
        try {
            listeners.add(listener);
            listener.accept(current);
            return () -> listeners.remove(listener);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until the current or a later state meets the condition. Returns false on timeout.
     *
     * @param condition evaluated on the waiting thread for each state that it sees
     * @param limit the timeout; zero or less checks only the current state
     */
    public boolean await(Predicate<NodeState> condition, Duration limit) throws InterruptedException {
        long end = nanoTime.getAsLong() + limit.toNanos();
        NodeState seen = current;
        while (!condition.test(seen)) {
            if (!awaitOther(seen, end)) {
                return false;
            }
            seen = current;
        }
        return true;
    }

    /** Waits for a state other than the given one. Returns false on timeout. */
    @SuppressWarnings("ReferenceEquality") // States are immutable, and equals() is expensive.
    private boolean awaitOther(NodeState seen, long end) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (current == seen) {
                long left = end - nanoTime.getAsLong();
                if (left <= 0 || (published.awaitNanos(left) <= 0 && current == seen)) {
                    return false;
                }
            }
            return true;
        } finally {
            lock.unlock();
        }
    }
}
