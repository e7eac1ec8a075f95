package io.quorumlb.simulation;

import io.quorumlb.simulation.Condition.OfNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The switches that must have the entry of one connection. They follow from the recorded faults, not from the switches. */
final class ExpectedCopies {
    /** The time that a copy needs between nodes without faults. */
    static final Duration COPY_TIME = Duration.ofSeconds(1);

    private final World world;
    private final Timeline timeline;
    private final SimNode opener;
    private final boolean byControllers;

    /** False for the entry of a switch that was cut off: the second repeat of a lost copy comes after a minute. */
    private final boolean spreads;

    /** The time from which each holder has the entry. */
    private final Map<SimNode, Long> holders = new LinkedHashMap<>();

    /** Starts when a node creates the entry. The controllers copy those of source NAT, and the switches all others. */
    ExpectedCopies(World world, SimNode opener, boolean sourceNat) {
        this.world = world;
        timeline = world.timeline;
        this.opener = opener;
        byControllers = sourceNat;
        spreads = sourceNat || !timeline.holds(OfNode.DISCONNECTED.of(opener));
        holders.put(opener, world.now());
        if (!sourceNat && !timeline.within(OfNode.STALE.of(opener), FaultRecorder.CATCH_UP) && isConnected(opener)) {
            world.forwarders().stream().filter(this::isConnected).forEach(node -> holders.put(node, world.now()));
        }
    }

    private boolean isConnected(SimNode node) {
        return !timeline.within(OfNode.DISCONNECTED.of(node), FaultRecorder.RECOVERY);
    }

    /** Accounts for the time since the last change of the faults. */
    void advance() {
        holders.entrySet()
                .removeIf(holder -> timeline.since(OfNode.SWITCH_STOPPED.of(holder.getKey()), holder.getValue() + 1));
        for (SimNode node : world.forwarders()) {
            if (spreads
                    && !holders.containsKey(node)
                    && holders.entrySet().stream()
                            .anyMatch(holder -> world.now() >= holder.getValue() + COPY_TIME.toNanos()
                                    && world.now()
                                            >= linkedSince(holder.getKey(), node) + FaultRecorder.RECOVERY.toNanos())) {
                holders.put(node, world.now());
            }
        }
    }

    /** The nodes that stay must have the entries of one whose departure is confirmed. */
    void onDeparture(SimNode leaving) {
        if (isAt(leaving)) {
            world.forwarders().stream()
                    .filter(node -> world.latest().nodes().isForwarding(node.id)
                            && linkedSince(leaving, node) < world.now() - FaultRecorder.CATCH_UP.toNanos())
                    .forEach(node -> holders.putIfAbsent(node, world.now()));
        }
    }

    /** Drops the copies that a fault has kept the forwarding node from refreshing for a time. */
    void expire(SimNode forwarder, Duration timeout) {
        holders.keySet()
                .removeIf(node -> !node.equals(forwarder)
                        && obstacles(forwarder, node)
                                .anyMatch(obstacle -> timeline.start(obstacle, FaultRecorder.CATCH_UP)
                                        < world.now() - timeout.toNanos()));
    }

    void lose() {
        holders.clear();
    }

    boolean isLost() {
        advance();
        return holders.isEmpty();
    }

    boolean isAt(SimNode node) {
        advance();
        return holders.containsKey(node);
    }

    /** Returns true if a node that has missed the entry can fetch it, which it must do before it forwards. */
    boolean canBeFetchedBy(SimNode node) {
        long back = timeline.last(OfNode.DISCONNECTED.of(node));
        // A switch that has kept its flows forwards until its controller has noticed the gap.
        Duration reaction =
                timeline.since(OfNode.SWITCH_STOPPED.of(node), back) ? Duration.ZERO : FaultRecorder.INSTALLATION;
        // After a loss of the quorum no node knows that its table is complete, so none waits for another.
        return !timeline.since(Condition.OfCluster.NO_QUORUM, back - FaultRecorder.RECOVERY.toNanos())
                && !timeline.since(OfNode.HANG_MISSED.of(node), back)
                && !timeline.within(OfNode.NOT_COPYING.of(node), reaction)
                && holders.entrySet().stream()
                        .anyMatch(holder -> holder.getValue() + (byControllers ? COPY_TIME.toNanos() : 0) < back
                                && linkedSince(holder.getKey(), node) <= back
                                && !timeline.since(
                                        OfNode.NOT_COPYING.of(holder.getKey()),
                                        back - FaultRecorder.RECOVERY.toNanos()));
    }

    /** Returns true if a node can pass a source NAT packet on to a switch that has the entry. Replies go only to the opener. */
    boolean canBeRelayedBy(SimNode node, boolean request) {
        return !timeline.within(OfNode.DISCONNECTED.of(node), FaultRecorder.INSTALLATION)
                && holders.keySet().stream()
                        .filter(holder -> request || holder.equals(opener))
                        .anyMatch(this::isConnected);
    }

    private long linkedSince(SimNode one, SimNode other) {
        return obstacles(one, other).mapToLong(timeline::last).max().orElseThrow();
    }

    private static Stream<Condition> obstacles(SimNode one, SimNode other) {
        return Stream.of(
                OfNode.NOT_COPYING.of(one), OfNode.NOT_COPYING.of(other), new Condition.Unlinked(one.id, other.id));
    }

    /** The other nodes neither ask a removed node nor relay replies to it, even if its switch still runs. */
    void onRemoval(SimNode removed) {
        advance();
        holders.remove(removed);
    }
}
