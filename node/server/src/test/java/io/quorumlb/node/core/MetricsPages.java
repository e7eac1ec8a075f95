package io.quorumlb.node.core;

import io.quorumlb.consensus.log.LogStats;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.install.TrafficCounters;
import io.quorumlb.node.core.query.RedundancyCheck;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.PoolHealthEvaluator;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.telemetry.NodeCounters;
import io.quorumlb.node.telemetry.NodeEnvironment;
import io.quorumlb.node.telemetry.NodeMeters;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The metrics pages of simulated clusters. A page is a snapshot in which only the clock advances. */
final class MetricsPages {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final Pattern CLOCK = Pattern.compile("(?m)^quorumlb_clock_seconds .*$");

    private static final LogStats LOG = new LogStats(10, Duration.ofMillis(20), 5, Duration.ofMillis(30), 1, 0, 0);

    /** Returns the page of each node that runs. */
    SortedMap<NodeId, Supplier<String>> of(SimCluster cluster) {
        SortedMap<NodeId, Supplier<String>> pages = new TreeMap<>();
        for (NodeDriver node : cluster.nodes()) {
            if (!node.frozen) {
                pages.put(node.self, of(cluster, node.self, new Disk(50 << 20, 100 << 20), Duration.ZERO));
            }
        }
        return pages;
    }

    /**
     * Returns the page of one node.
     *
     * @param disk what it writes to
     * @param ahead how far its clock is ahead of the others
     */
    Supplier<String> of(SimCluster cluster, NodeId id, File disk, Duration ahead) {
        NodeState state = cluster.node(id).state();
        MonotonicTime now = cluster.now();
        var tracked = new TrackedConnections(new TreeMap<>(
                        Map.of(ClusterFixture.WEB, 12L, new ConntrackZones.Unconfigured().clientSide(), 40L)))
                .with(new TrackedConnections.Usage(1_000, 0.25))
                .with(new TrackedConnections.Swept(EntryCounts.NONE, 0, new TreeMap<>()));
        var counters = new NodeCounters(
                TreeMap::new,
                () -> 0,
                () -> 0,
                () -> 0,
                () -> 0,
                () -> 0,
                () -> 0,
                () -> state.neighbours(now),
                state::neighbourChanges,
                () -> TrafficCounters.view(state, now),
                () -> 0,
                () -> 0,
                () -> 0,
                () -> PoolMembers.of(state.cluster()),
                () -> ServiceHealthEvaluator.of(state, now),
                () -> PoolHealthEvaluator.of(state, now),
                () -> NodeHealthEvaluator.of(state, now),
                () -> tracked,
                TreeMap::new,
                () -> LOG,
                () -> 1_700_000_000_000L);
        InstantSource wall = () -> Instant.now().plus(ahead);
        try (var meters = new NodeMeters(
                new NodeEnvironment(id, "1.0", disk, wall),
                () -> Optional.of(ReportBuilder.report(state, now)),
                counters)) {
            String page = meters.withSourceNat(() -> Optional.of(NatStatus.NONE))
                    .withRedundancy(() -> RedundancyCheck.of(state, now))
                    .withOpenConnections(() -> Optional.of(OpenConnections.NONE))
                    .scrape();
            return () ->
                    CLOCK.matcher(page).replaceFirst("quorumlb_clock_seconds " + wall.millis() / MILLIS_PER_SECOND);
        }
    }

    /** A disk of a size, in KiB, of which some is free. */
    static final class Disk extends File {
        private static final long serialVersionUID = 1;

        private final long free;
        private final long total;

        Disk(long freeKib, long totalKib) {
            super("/var/lib/quorumlb");
            free = freeKib << 10;
            total = totalKib << 10;
        }

        @Override
        public long getUsableSpace() {
            return free;
        }

        @Override
        public long getTotalSpace() {
            return total;
        }
    }
}
