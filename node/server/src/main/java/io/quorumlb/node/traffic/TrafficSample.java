package io.quorumlb.node.traffic;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.core.install.TrafficRates;
import io.quorumlb.node.core.install.state.CounterState;
import io.quorumlb.node.core.install.state.RatedCount;
import io.quorumlb.ovs.connection.OpenConnections;
import java.util.HashMap;
import java.util.Map;

/**
 * This node's traffic at one moment. Idle listeners and members are absent.
 *
 * @param listeners by listener ID
 */
record TrafficSample(Map<Integer, TrafficSum> listeners, Map<OpenConnections.Key, TrafficSum> members) {
    /** Combines the rates of the flow counters with the open connections that are attributed to this node. */
    static TrafficSample of(ClusterState cluster, CounterState counters, OpenConnections open) {
        var sample = new TrafficSample(new HashMap<>(), new HashMap<>());
        for (TrafficRates.Rate rate : TrafficRates.of(cluster, counters)) {
            TrafficSum sum = sample.sum(rate.listenerId(), rate.memberId());
            RatedCount count = rate.count();
            switch (rate.kind()) {
                case REQUESTS -> {
                    sum.add(Figure.RECEIVED_PACKETS, count.packetsPerSecond());
                    sum.add(Figure.RECEIVED_BITS, count.bytesPerSecond() * Byte.SIZE);
                }
                case REPLIES -> {
                    sum.add(Figure.RETURNED_PACKETS, count.packetsPerSecond());
                    sum.add(Figure.RETURNED_BITS, count.bytesPerSecond() * Byte.SIZE);
                }
                case FIRST_PACKETS -> sum.add(Figure.NEW_CONNECTIONS, count.packetsPerSecond());
            }
        }
        open.counts().forEach((key, count) -> {
            if (count.attributed() > 0) {
                sample.sum(key.listener(), 0).add(Figure.OPEN_CONNECTIONS, (double) count.attributed());
                sample.sum(key.listener(), key.member()).add(Figure.OPEN_CONNECTIONS, (double) count.attributed());
            }
        });
        return sample;
    }

    private TrafficSum sum(int listener, int member) {
        return member == 0
                ? listeners.computeIfAbsent(listener, _ -> new TrafficSum())
                : members.computeIfAbsent(new OpenConnections.Key(member, listener), _ -> new TrafficSum());
    }
}
