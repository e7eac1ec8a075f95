package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumlb.consensus.log.LogFigures;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Meters of the node's part of the log: a slow disk and a slow majority show here first. */
final class LogMeters {
    private static final double MILLIS_PER_SECOND = 1e3;

    private LogMeters() {}

    static void register(MeterRegistry registry, Supplier<LogFigures> log, LongSupplier lastCommitMillis) {
        Gauge.builder("quorumlb.last.commit.seconds", lastCommitMillis, last -> last.getAsLong() / MILLIS_PER_SECOND)
                .description("When the last change was committed that this node knows, seconds since 1970")
                .register(registry);
        timer(
                registry,
                log,
                "quorumlb.log.sync",
                "Time until entries of the log were on this node's disk",
                LogFigures::syncs,
                LogFigures::syncTime);
        timer(
                registry,
                log,
                "quorumlb.log.commit",
                "Time until a majority had stored a write, on the leader",
                LogFigures::commits,
                LogFigures::commitTime);
        counter(
                registry,
                log,
                "quorumlb.log.elections",
                "Elections in which this node was a candidate",
                LogFigures::elections);
        counter(
                registry,
                log,
                "quorumlb.log.writes.refused",
                "Writes that the leader's log did not take because too many were under way",
                LogFigures::writesRefused);
        counter(
                registry,
                log,
                "quorumlb.log.calls.refused",
                "Calls to the Raft port that were none of a peer",
                LogFigures::callsRefused);
    }

    private static void timer(
            MeterRegistry registry,
            Supplier<LogFigures> log,
            String name,
            String description,
            ToLongFunction<LogFigures> count,
            Function<LogFigures, Duration> time) {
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
            Supplier<LogFigures> log,
            String name,
            String description,
            ToLongFunction<LogFigures> count) {
        FunctionCounter.builder(name, log, source -> count.applyAsLong(source.get()))
                .description(description)
                .register(registry);
    }
}
