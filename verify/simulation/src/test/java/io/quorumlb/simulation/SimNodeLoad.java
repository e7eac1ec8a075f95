package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.ovs.packet.LinkReading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The load on the nodes: the counters of their NICs, and the delay of a host whose CPUs are saturated. */
final class SimNodeLoad {
    private static final int USUAL_PACKETS_PER_SECOND = 200;
    private static final int USUAL_PACKET_BYTES = 400;
    private static final int FLOOD_PACKETS_PER_MILLI = 1_000;

    private final World world;
    private final SeededRandom dice;
    private final Map<NodeId, Long> floodPackets = new HashMap<>();
    private final List<NodeId> saturated = new ArrayList<>();

    SimNodeLoad(World world, SeededRandom dice) {
        this.world = world;
        this.dice = dice;
    }

    /** Counts the packets of a flood that a node has received for a time. */
    void flood(NodeId node, Duration time) {
        floodPackets.merge(node, time.toMillis() * FLOOD_PACKETS_PER_MILLI, Long::sum);
    }

    LinkReading read(NodeId node) {
        long usual = Duration.ofNanos(world.now()).toMillis() * USUAL_PACKETS_PER_SECOND / 1_000;
        long flood = floodPackets.getOrDefault(node, 0L);
        return new LinkReading(
                world.ports.interfaceMtu(SimPorts.of(node)),
                usual + flood,
                usual * USUAL_PACKET_BYTES + flood * SimPorts.SMALL);
    }

    /** Saturates the CPUs of a node, and returns the action that ends that. */
    Runnable saturate(NodeId node) {
        saturated.add(node);
        return () -> saturated.remove(node);
    }

    /** Returns the time for which one packet waits for a CPU of a node. One in ten waits far longer than the others. */
    Duration delay(NodeId node) {
        return saturated.contains(node) ? dice.millis(5, dice.percent(10) ? 500 : 100) : Duration.ZERO;
    }
}
