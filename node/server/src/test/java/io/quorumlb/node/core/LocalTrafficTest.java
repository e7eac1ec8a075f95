package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.traffic.LocalTraffic;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.proto.v1.NodeTrafficQuery;
import io.quorumlb.proto.v1.NodeTrafficReport;
import io.quorumlb.proto.v1.TrafficStats;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Derives rates and their history from the flow counters of a simulated node. A packet has 100 bytes. */
@Tag("slow")
class LocalTrafficTest {
    private static final Duration STEP = Duration.ofMillis(100);
    private static final NodeTrafficQuery CURRENT =
            NodeTrafficQuery.newBuilder().setMembers(true).build();
    private static final NodeTrafficQuery HISTORY =
            NodeTrafficQuery.newBuilder().setHistory(true).build();
    private static final FlowCounterKey RECEIVED = new FlowCounterKey.Received(1);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver node = cluster.node(ClusterFixture.N2);
    private final LocalTraffic traffic =
            new LocalTraffic(node::state, cluster::now, Instant.EPOCH, LocalTraffic.Origin.NETWORK);

    private void count(FlowCounterKey key, long packets) {
        var flow = node.ovs.flows.values().stream()
                .filter(one -> FlowCounterKey.of(one).contains(key))
                .findFirst()
                .orElseThrow();
        node.ovs.packets.merge(flow.key(), packets, Long::sum);
    }

    private void run(int seconds, Runnable eachStep) {
        for (int step = 0; step < seconds * 10; step++) {
            eachStep.run();
            cluster.run(STEP);
            var _ = traffic.record();
        }
    }

    @Test
    void reportHasTheRatesAndOwnConnectionsOfActiveObjectsOnly() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        run(10, () -> {});
        assertEquals(List.of(), traffic.report(CURRENT).getListenersList());

        node.deliver(new NodeEvent.ConnectionsCounted(Optional.of(new OpenConnections(
                new TreeMap<>(Map.of(new OpenConnections.Key(2, 1), new OpenConnections.Count(90, 30, 4)))))));
        run(6, () -> {
            count(RECEIVED, 10);
            count(new FlowCounterKey.Opened(1, 2), 1);
            count(
                    new FlowCounterKey.Returned(
                            2, new FlowCounterKey.Reply(ClusterFixture.WEB, ClusterFixture.VIP, 6, 80)),
                    20);
        });

        NodeTrafficReport report = traffic.report(CURRENT);
        TrafficStats listener = report.getListeners(0).getTraffic();
        assertEquals(34, listener.getOpenConnections());
        assertEquals(10, listener.getNewConnectionsPerSecond(), 1);
        assertEquals(80_000, listener.getReceivedBitsPerSecond(), 8_000);
        assertEquals(160_000, listener.getReturnedBitsPerSecond(), 16_000);
        assertEquals(
                List.of(2),
                report.getMembersList().stream()
                        .map(member -> member.getMemberId())
                        .toList());
        TrafficStats member = report.getMembers(0).getTraffic();
        assertEquals(34, member.getOpenConnections());
        assertEquals(10, member.getNewConnectionsPerSecond(), 1);
        assertEquals(200, member.getReturnedPacketsPerSecond(), 20);
        assertTrue(report.getCountsOpenConnections());
    }

    @Test
    void historyIncludesEveryBurstBetweenTwoSamples() {
        run(10, () -> {});
        for (int burst = 0; burst < 5; burst++) {
            count(RECEIVED, 1_000);
            run(11, () -> {});
        }
        assertEquals(
                5,
                traffic.report(HISTORY).getHistoryList().stream()
                        .filter(sample -> sample.getReceivedPacketsPerSecond() > 0)
                        .count());
    }

    @Test
    void staleCountersGiveAnErrorAndAGap() {
        run(10, () -> count(RECEIVED, 10));
        node.frozen = true;
        run(30, () -> {});

        assertTrue(traffic.report(CURRENT).getError().startsWith("its switch was last read 3"));
        NodeTrafficReport history = traffic.report(HISTORY);
        assertFalse(history.getHistory(0).hasReceivedBitsPerSecond());
        assertTrue(history.getHistoryAgeMillis() < 10_000);
        assertTrue(history.getHistoryList().stream().anyMatch(sample -> sample.getReceivedBitsPerSecond() > 0));
    }
}
