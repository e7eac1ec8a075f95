package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorumlb.node.core.state.Attempt;
import io.quorumlb.node.core.state.dataplane.TrafficView;
import io.quorumlb.node.core.state.probe.ProbeResult;
import io.quorumlb.node.core.state.probe.ProbeTarget;
import io.quorumlb.node.core.state.record.NodeReport;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** All Prometheus meters of a node ({@code quorumlb_*}) and of its JVM. Thread-safe. */
public final class NodeMeters implements AutoCloseable {
    private static final Duration[] PROBE_BUCKETS = millis(1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000);
    private static final Duration[] STEP_BUCKETS = millis(1, 2, 5, 10, 20, 50, 100, 200, 500, 1000);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics garbageCollection = new JvmGcMetrics();
    private final Supplier<Optional<NodeReport>> report;
    private final ReportMeters reportMeters;
    private final CounterMeters counterMeters;
    private final TrafficMeters trafficMeters;
    private final PoolMeters poolMeters;
    private final ServiceMeters serviceMeters;
    private final StandingMeters standingMeters;
    private final NodeCounters counters;
    private final Timer goodProbes;
    private final Timer badProbes;
    private final Counter probesNotMade;
    private final Timer steps;

    /**
     * Registers the meters.
     *
     * @param installation the node's identity and host resources
     * @param report the node's current status report; empty before the first one
     * @param counters the counters of the node's components
     */
    public NodeMeters(Installation installation, Supplier<Optional<NodeReport>> report, NodeCounters counters) {
        this.report = report;
        this.counters = counters;
        reportMeters = new ReportMeters(registry);
        counterMeters = new CounterMeters(registry, counters);
        trafficMeters = new TrafficMeters(registry);
        poolMeters = new PoolMeters(registry);
        serviceMeters = new ServiceMeters(registry);
        standingMeters = new StandingMeters(registry);
        InstallationMeters.register(registry, installation);
        NeighbourMeters.register(registry, counters.neighbours(), counters.neighbourChanges());
        LogMeters.register(registry, counters.log(), counters.lastCommitMillis());
        TableMeters.register(registry);
        goodProbes = probeTimer("success");
        badProbes = probeTimer("failure");
        probesNotMade = Counter.builder("quorumlb.probes.not.made")
                .description("Probes that could not be sent because of a local error, such as too many open files")
                .register(registry);
        steps = Timer.builder("quorumlb.step")
                .description("Duration of one step of the node's event loop, including the dispatch of its effects")
                .serviceLevelObjectives(STEP_BUCKETS)
                .register(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        garbageCollection.bindTo(registry);
    }

    private Timer probeTimer(String result) {
        return Timer.builder("quorumlb.probe")
                .description("Probe duration, by result")
                .tag("result", result)
                .serviceLevelObjectives(PROBE_BUCKETS)
                .register(registry);
    }

    /** Records the duration of one step of the event loop. */
    public void stepTook(Duration time) {
        steps.record(time);
    }

    /** Wraps a prober to record the duration and result of each probe, and to count the probes that were not sent. */
    public Function<ProbeTarget, Attempt<ProbeResult>> timing(Function<ProbeTarget, Attempt<ProbeResult>> prober) {
        return target -> {
            long start = System.nanoTime();
            Attempt<ProbeResult> attempt = prober.apply(target);
            switch (attempt) {
                case Attempt.Made<ProbeResult>(var result) -> {
                    Timer timer = result.success() ? goodProbes : badProbes;
                    timer.record(Duration.ofNanos(System.nanoTime() - start));
                }
                case Attempt.NotMade<ProbeResult> _ -> probesNotMade.increment();
            }
            return attempt;
        };
    }

    /** Returns the current values in Prometheus text format 0.0.4. */
    public synchronized String scrape() {
        reportMeters.show(report.get());
        counterMeters.refresh();
        Optional<TrafficView> traffic = counters.traffic().get();
        traffic.ifPresent(trafficMeters::show);
        poolMeters.show(counters.pools().get(), counters.tracked().get());
        serviceMeters.show(counters.services().get());
        standingMeters.show(counters.standings().get(), counters.nodes().get(), traffic);
        return registry.scrape();
    }

    /** Removes the JVM's GC listeners. */
    @Override
    public void close() {
        garbageCollection.close();
        registry.close();
    }

    private static Duration[] millis(long... millis) {
        var durations = new Duration[millis.length];
        for (int i = 0; i < millis.length; i++) {
            durations[i] = Duration.ofMillis(millis[i]);
        }
        return durations;
    }
}
