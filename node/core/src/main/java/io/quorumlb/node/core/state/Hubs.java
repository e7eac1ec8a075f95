package io.quorumlb.node.core.state;

import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nodes that gossip with every node and probe every member: the voters, filled up to five with other nodes by ID.
 * The remaining nodes are spokes. They gossip through the hubs and probe a sample (ADR 55).
 */
public final class Hubs {
    private static final int COUNT = 5;

    /** A relayed heartbeat waits up to one period at the hub, and its changes are then requested. */
    private static final Duration RELAY_DELAY = Duration.ofSeconds(1);

    private final NodeSettings settings;
    private final SortedSet<NodeId> hubs;

    private Hubs(NodeSettings settings, SortedSet<NodeId> hubs) {
        this.settings = settings;
        this.hubs = hubs;
    }

    /** Returns the hubs according to a node's membership. */
    public static Hubs of(NodeSettings settings) {
        if (settings.nodes().size() <= COUNT) {
            return new Hubs(settings, settings.nodes());
        }
        if (settings.voters().size() >= COUNT) {
            return new Hubs(settings, settings.voters());
        }
        SortedSet<NodeId> hubs = new TreeSet<>(settings.voters());
        var others = settings.nodes().iterator();
        while (hubs.size() < COUNT) {
            hubs.add(others.next());
        }
        return new Hubs(settings, hubs);
    }

    /** Returns the hubs in a step. */
    public static Hubs of(StepContext step) {
        return of(step.settings());
    }

    public boolean contains(NodeId node) {
        return hubs.contains(node);
    }

    /** Returns true if this node is a spoke. */
    public boolean isSpoke() {
        return hubs.size() < settings.nodes().size() && !contains(settings.self());
    }

    /** Returns the nodes with which this node gossips directly; a hub's include itself. */
    public SortedSet<NodeId> neighbours() {
        return isSpoke() ? hubs : settings.nodes();
    }

    /** Returns how much older than a neighbour's record the record of a healthy node may be here. */
    public Duration relayDelay(NodeId node) {
        return isSpoke() && !contains(node) ? RELAY_DELAY : Duration.ZERO;
    }

    /** Returns the number of spokes per hub, rounded up. */
    public int spokesPerHub() {
        return Math.ceilDiv(settings.nodes().size() - hubs.size(), hubs.size());
    }
}
