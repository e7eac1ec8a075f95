package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumlb.consensus.log.LogStats;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Meters for the local Raft replica. A slow disk or a slow quorum shows here first. */
final class RaftMeters {
    private static final double MILLIS_PER_SECOND = 1e3;

    private RaftMeters() {}

    static void register(MeterRegistry registry, Supplier<LogStats> log, LongSupplier lastCommitMillis) {
        Gauge.builder("quorumlb.last.commit.seconds", lastCommitMillis, last -> last.getAsLong() / MILLIS_PER_SECOND)
                .description("Commit time of the latest change known to this node, in Unix seconds")
                .register(registry);
        timer(
                registry,
                log,
                "quorumlb.log.sync",
                "Time to sync Raft log entries to this node's disk",
                LogStats::syncs,
                LogStats::syncTime);
        timer(
                registry,
                log,
                "quorumlb.log.commit",
                "Time for a quorum to store a write, measured on the leader",
                LogStats::commits,
                LogStats::commitTime);
        counter(
                registry,
                log,
                "quorumlb.log.elections",
                "Elections in which this node was a candidate",
                LogStats::elections);
        counter(
                registry,
                log,
                "quorumlb.log.writes.refused",
                "Writes that the leader rejected because too many were pending",
                LogStats::writesRejected);
        counter(
                registry,
                log,
                "quorumlb.log.calls.refused",
                "Calls to the Raft port rejected because they were not Raft calls from a peer",
                LogStats::callsRejected);
    }

    private static void timer(
            MeterRegistry registry,
            Supplier<LogStats> log,
            String name,
            String description,
            ToLongFunction<LogStats> count,
            Function<LogStats, Duration> time) {
        FunctionTimer.builder(
                        name,
                        log,
                        source -> count.applyAsLong(source.get()),
                        source -> time.apply(source.get()).toNanos(),
                        TimeUnit.NANOSECONDS)
                .description(description)
                .register(registry);
    }

    private static void counter(
            MeterRegistry registry,
            Supplier<LogStats> log,
            String name,
            String description,
            ToLongFunction<LogStats> count) {
        FunctionCounter.builder(name, log, source -> count.applyAsLong(source.get()))
                .description(description)
                .register(registry);
    }
}
