package io.quorumlb.node.shell;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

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

    private final BlockingQueue<NodeEvent> events = new LinkedBlockingQueue<>();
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
        events.add(event);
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

    /** Moves the queued events into the list. Adds a tick if none arrives within the given time. */
    void take(List<NodeEvent> into, Duration tick) throws InterruptedException {
        NodeEvent first = events.poll(tick.toNanos(), TimeUnit.NANOSECONDS);
        into.add(first == null ? new NodeEvent.Tick() : first);
        events.drainTo(into, EVENTS_PER_STEP_MAX);
        for (NodeEvent event : into) {
            if (event instanceof NodeEvent.GossipReceived(NodeId from, var _)) {
                waiting(from).decrementAndGet();
            } else if (event instanceof NodeEvent.NeighbourUpdates) {
                neighboursWaiting.decrementAndGet();
            }
        }
    }
}
