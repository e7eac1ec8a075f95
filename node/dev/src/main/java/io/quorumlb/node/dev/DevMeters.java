package io.quorumlb.node.dev;

import io.quorumlb.consensus.log.LogStats;
import io.quorumlb.node.core.install.TrafficCounters;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.PoolHealthEvaluator;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.shell.EffectPerformer;
import io.quorumlb.node.shell.Inbox;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.telemetry.NodeCounters;
import io.quorumlb.node.telemetry.NodeEnvironment;
import io.quorumlb.node.telemetry.NodeMeters;
import io.quorumlb.ovs.pipeline.TrackedConnections;
import java.io.File;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.TreeMap;

/** A dev node's metrics, with the production names. Switch and Raft log metrics are zero. */
final class DevMeters implements AutoCloseable {
    private static final LogStats NO_LOG = new LogStats(0, Duration.ZERO, 0, Duration.ZERO, 0, 0, 0);

    private final NodeMeters meters;

    DevMeters(StateWatch watch, Inbox inbox, PeerStatistics tally, EffectPerformer performer) {
        meters = new NodeMeters(
                new NodeEnvironment(
                        watch.current().settings().self(),
                        "",
                        new File(System.getProperty("java.io.tmpdir")),
                        InstantSource.system()),
                () -> Optional.of(ReportBuilder.report(watch.current(), now())),
                new NodeCounters(
                        () -> tally.counters().rejectedByReasonName(),
                        () -> tally.counters().sent(),
                        () -> tally.counters().sentBytes(),
                        () -> tally.counters().dropped(),
                        inbox::dropped,
                        performer::probesRejected,
                        () -> watch.current().rechecksSkipped(),
                        () -> watch.current().neighbours(now()),
                        () -> watch.current().neighbourChanges(),
                        () -> TrafficCounters.view(watch.current(), now()),
                        performer::framesFailed,
                        () -> 0,
                        () -> 0,
                        () -> PoolMembers.of(watch.current().cluster()),
                        () -> ServiceHealthEvaluator.of(watch.current(), now()),
                        () -> PoolHealthEvaluator.of(watch.current(), now()),
                        () -> NodeHealthEvaluator.of(watch.current(), now()),
                        () -> new TrackedConnections(new TreeMap<>()),
                        performer::events,
                        () -> NO_LOG,
                        () -> LastCommit.millis(watch.current().cluster())));
    }

    private static MonotonicTime now() {
        return new MonotonicTime(System.nanoTime());
    }

    /** Records the duration of one loop step. */
    void stepTook(Duration time) {
        meters.recordStep(time);
    }

    /** Returns all metrics in the Prometheus text format. */
    String scrape() {
        return meters.scrape();
    }

    @Override
    public void close() {
        meters.close();
    }
}
