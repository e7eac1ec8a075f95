package io.quorumlb.node.shell;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The loop's event queue, in order of arrival. Any thread may deliver.
 *
 * <p>Result events are bounded by the effects in flight. Gossip is bounded here: beyond {@link #GOSSIP_WAITING_MAX}
 * messages from one node it is dropped and counted, and later messages repair the loss. Neighbour updates are bounded
 * in the same way.
 */
public final class Inbox {
    private static final int GOSSIP_WAITING_MAX = 64;
    private static final int NEIGHBOURS_WAITING_MAX = 64;
    private static final int EVENTS_PER_STEP_MAX = 1024;

    /** This many waiting events wake the loop, which keeps them below the limit of neighbour updates. */
    private static final int DEFERRED_MAX = NEIGHBOURS_WAITING_MAX / 2;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition wanted = lock.newCondition();
    private final Deque<NodeEvent> events = new ArrayDeque<>();
    /** Set only while the loop sleeps, so that it decides from the state with which the next step begins. */
    private @Nullable UnaryOperator<NodeEvent> deferral;

    private final Map<NodeId, AtomicInteger> gossipWaiting = new ConcurrentHashMap<>();
    private final AtomicInteger neighboursWaiting = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();

    /** Creates an empty inbox. */
    public Inbox() {}

    /** Adds an event; never blocks. */
    public void deliver(NodeEvent event) {
        boolean full = switch (event) {
            case NodeEvent.GossipReceived(NodeId from, var _) -> full(waiting(from), GOSSIP_WAITING_MAX);
            case NodeEvent.NeighbourUpdates _ -> full(neighboursWaiting, NEIGHBOURS_WAITING_MAX);
            default -> false;
        };
        if (full) {
            return;
        }
        lock.lock();
        try {
            NodeEvent queued = deferral == null ? event : deferral.apply(event);
            events.add(queued);
            if (!(queued instanceof NodeEvent.Deferred) || events.size() >= DEFERRED_MAX) {
                deferral = null;
                wanted.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    private AtomicInteger waiting(NodeId from) {
        return gossipWaiting.computeIfAbsent(from, _ -> new AtomicInteger());
    }

    private boolean full(AtomicInteger waiting, int limit) {
        if (waiting.incrementAndGet() <= limit) {
            return false;
        }
        waiting.decrementAndGet();
        dropped.incrementAndGet();
        return true;
    }

    /** Returns the number of gossip messages and neighbour updates dropped because the queue was full. */
    public long dropped() {
        return dropped.get();
    }

    /**
     * Moves the queued events into the list. Adds a tick if none needs a step within the given time.
     *
     * @param defer returns a {@link NodeEvent.Deferred} for an event that need not end the wait, and otherwise the event;
     *     runs on the delivering thread
     */
    void take(List<NodeEvent> into, Duration tick, UnaryOperator<NodeEvent> defer) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (events.isEmpty()) {
                deferral = defer;
                long left = tick.toNanos();
                while (deferral != null && left > 0) {
                    left = wanted.awaitNanos(left);
                }
                if (deferral != null) {
                    events.add(new NodeEvent.Tick());
                }
            }
            while (!events.isEmpty() && into.size() < EVENTS_PER_STEP_MAX) {
                into.add(events.remove());
            }
        } finally {
            deferral = null;
            lock.unlock();
        }
        for (NodeEvent taken : into) {
            NodeEvent event = taken instanceof NodeEvent.Deferred deferred ? deferred.event() : taken;
            if (event instanceof NodeEvent.GossipReceived(NodeId from, var _)) {
                waiting(from).decrementAndGet();
            } else if (event instanceof NodeEvent.NeighbourUpdates) {
                neighboursWaiting.decrementAndGet();
            }
        }
    }
}
