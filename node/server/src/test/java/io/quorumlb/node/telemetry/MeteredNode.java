package io.quorumlb.node.telemetry;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.LogStats;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.network.state.NeighbourView;
import io.quorumlb.node.core.report.NodeHealth;
import io.quorumlb.node.core.report.PoolHealth;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.VipHealth;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Test values for a node's reports and counters, and the meters built from them. */
final class MeteredNode implements AutoCloseable {
    final AtomicReference<Optional<NodeReport>> report = new AtomicReference<>(Optional.empty());
    final AtomicReference<Optional<TrafficView>> traffic = new AtomicReference<>(Optional.empty());
    final AtomicReference<List<PoolMembers>> pools = new AtomicReference<>(List.of());
    final TreeMap<String, Long> peersRefused = new TreeMap<>();
    final TreeMap<String, Long> events = new TreeMap<>();
    final AtomicLong gossipDropped = new AtomicLong();
    final AtomicReference<List<PoolHealth>> poolHealth = new AtomicReference<>(List.of());
    final NodeMeters meters = new NodeMeters(
            new NodeEnvironment(
                    new NodeId("n1"),
                    "1.2",
                    new File("."),
                    InstantSource.fixed(Instant.ofEpochMilli(1_700_000_000_500L))),
            report::get,
            new NodeCounters(
                    () -> peersRefused,
                    () -> 6,
                    () -> 600,
                    gossipDropped::get,
                    () -> 3,
                    () -> 4,
                    () -> 5,
                    () -> List.of(
                            neighbour("10.20.0.2", NeighbourView.State.REACHABLE, 1500),
                            neighbour("10.20.0.3", NeighbourView.State.CONFLICT, 300)),
                    () -> 7,
                    traffic::get,
                    () -> 2,
                    () -> 8,
                    () -> 9,
                    pools::get,
                    () -> List.of(new ServiceHealth(
                            TestObjects.listener(1, "web-http", Ipv4Address.parse("10.99.0.10"), Protocol.TCP, 80, 7),
                            ServiceHealth.State.DEGRADED,
                            3,
                            4,
                            3,
                            List.of("be4: 503, seen by 3 of 3 nodes"),
                            List.of(),
                            1_700_000_000_000L,
                            Optional.of(new VipHealth(
                                    Ipv4Address.parse("10.99.0.10"),
                                    Optional.of(new VipOwner(new NodeId("n1"), 5, Optional.empty())),
                                    VipHealth.State.ANSWERED,
                                    "",
                                    List.of())),
                            ServiceHealth.Causes.NONE,
                            Optional.empty())),
                    poolHealth::get,
                    () -> List.of(
                            new NodeHealth(new NodeId("n1"), true, false, 0, ""),
                            new NodeHealth(new NodeId("n2"), false, false, 2, "link down"),
                            new NodeHealth(new NodeId("witness"), true, false, 0, "", true)),
                    () -> new TrackedConnections(
                                    new TreeMap<>(Map.of(new ConntrackZones.Unconfigured().clientSide(), 40L)))
                            .with(new TrackedConnections.Usage(1_000, 0.25))
                            .with(new TrackedConnections.Swept(
                                    new EntryCounts(
                                            9,
                                            new TreeMap<>(Map.of(
                                                    new EntryCounts.Key(7, Protocol.TCP),
                                                    5L,
                                                    new EntryCounts.Key(7, Protocol.UDP),
                                                    3L))),
                                    4,
                                    new TreeMap<>(Map.of(7, 2)))),
                    () -> events,
                    () -> new LogStats(10, Duration.ofMillis(250), 4, Duration.ofMillis(500), 2, 3, 9),
                    () -> 1_700_000_000_250L));

    private static NeighbourView neighbour(String address, NeighbourView.State state, long confirmedMillis) {
        return new NeighbourView(
                new NeighbourKey("p2", Ipv4Address.parse(address)),
                Optional.of(new MacAddress(2)),
                NeighbourView.Source.NETWORK,
                state,
                Optional.empty(),
                Duration.ofSeconds(60),
                Optional.of(Duration.ofMillis(confirmedMillis)));
    }

    /** Asserts that a scrape contains this line. */
    static void assertLine(String text, String line) {
        assertTrue(text.lines().anyMatch(line::equals), () -> "no line '" + line + "' in\n" + text);
    }

    @Override
    public void close() {
        meters.close();
    }
}
