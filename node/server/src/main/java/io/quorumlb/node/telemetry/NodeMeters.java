package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.node.admission.Admission;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.network.SharedLinkCheck;
import io.quorumlb.node.core.report.PoolHealth;
import io.quorumlb.node.core.report.Redundancy;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.limits.LimitStatus;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** All Prometheus meters of a node ({@code quorumlb_*}) and of its JVM. Thread-safe. */
public final class NodeMeters implements AutoCloseable {
    private static final Duration[] PROBE_BUCKETS = millis(1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000);
    private static final Duration[] STEP_BUCKETS = millis(1, 2, 5, 10, 20, 50, 100, 200, 500, 1000);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    private final Supplier<Optional<NodeReport>> report;
    private final ReportMeters reportMeters;
    private final CounterMeters counterMeters;
    private final SharedLinkMeters sharedLinkMeters = new SharedLinkMeters(registry);
    private final KernelLimitMeters kernelLimitMeters = new KernelLimitMeters(registry);
    private final InstantSource clock;
    private final NodeCounters counters;
    private final Timer successfulProbes;
    private final Timer failedProbes;
    private final Counter probesNotMade;
    private final Timer steps;
    private Supplier<Optional<Redundancy>> redundancy = Optional::empty;
    private Supplier<Webhooks> webhooks = () -> Webhooks.NONE;
    private Supplier<OptionalLong> lastBackup = OptionalLong::empty;
    private Supplier<List<SharedLinkCheck.Status>> sharedLinks = List::of;
    private Supplier<Optional<NatStatus>> sourceNat = Optional::empty;
    private Supplier<Optional<OpenConnections>> openConnections = Optional::empty;
    private Supplier<List<LimitStatus>> kernelLimits = List::of;

    /**
     * Registers the meters.
     *
     * @param environment the node's identity and host resources
     * @param report the node's current status report; empty before the first one
     * @param counters the counters of the node's components
     */
    public NodeMeters(NodeEnvironment environment, Supplier<Optional<NodeReport>> report, NodeCounters counters) {
        this.report = report;
        this.counters = counters;
        clock = environment.clock();
        reportMeters = new ReportMeters(registry);
        counterMeters = new CounterMeters(registry, counters);
        EnvironmentMeters.register(registry, environment);
        NeighbourMeters.register(registry, counters.neighbours(), counters.neighbourChanges());
        RaftMeters.register(registry, counters.log(), counters.lastCommitMillis());
        TableMeters.register(registry);
        successfulProbes = probeTimer("success");
        failedProbes = probeTimer("failure");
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
        gcMetrics.bindTo(registry);
    }

    private Timer probeTimer(String result) {
        return Timer.builder("quorumlb.probe")
                .description("Probe duration, by result")
                .tag("result", result)
                .serviceLevelObjectives(PROBE_BUCKETS)
                .register(registry);
    }

    /** Adds the metrics of load shedding. */
    public NodeMeters withAdmission(Admission admission) {
        AdmissionMeters.register(registry, admission);
        return this;
    }

    /** Adds the metrics of the webhooks. */
    public synchronized NodeMeters withWebhooks(Supplier<Webhooks> committed) {
        webhooks = committed;
        return this;
    }

    /** Adds the metric of the last backup, as {@code LogState.lastBackupMillis} gives it. */
    public synchronized NodeMeters withLastBackup(Supplier<OptionalLong> millis) {
        lastBackup = millis;
        return this;
    }

    /** Adds the metrics of the node's shared links. */
    public synchronized NodeMeters withSharedLinks(Supplier<List<SharedLinkCheck.Status>> links) {
        sharedLinks = links;
        return this;
    }

    /** Adds the metric of the cluster's redundancy. */
    public synchronized NodeMeters withRedundancy(Supplier<Redundancy> answer) {
        redundancy = () -> Optional.of(answer.get());
        return this;
    }

    /** Adds the metrics of the source NAT controller. */
    public synchronized NodeMeters withSourceNat(Supplier<Optional<NatStatus>> status) {
        sourceNat = status;
        return this;
    }

    /** Adds the metrics of the open source NAT connections. */
    public synchronized NodeMeters withOpenConnections(Supplier<Optional<OpenConnections>> open) {
        openConnections = open;
        return this;
    }

    /** Adds the metric of the source ports. */
    public NodeMeters withSourcePorts(Supplier<OptionalDouble> usage) {
        Gauge.builder("quorumlb.source.port.usage.ratio", () -> usage.get().orElse(Double.NaN))
                .description("Estimated share of the source NAT ports that no new connection can take, for the fullest"
                        + " member; NaN while it is unknown")
                .register(registry);
        return this;
    }

    /** Adds the metric that marks the traffic as simulated. */
    public NodeMeters withSimulatedTraffic() {
        Gauge.builder("quorumlb.traffic.simulated", () -> 1)
                .description("1 in `lbnode dev`, whose packets and connections are simulated; absent on a real node")
                .register(registry);
        return this;
    }

    /** Adds the metrics of the host's kernel limits. */
    public synchronized NodeMeters withKernelLimits(Supplier<List<LimitStatus>> limits) {
        kernelLimits = limits;
        return this;
    }

    /** Records the duration of one step of the event loop. */
    public void recordStep(Duration time) {
        steps.record(time);
    }

    /** Wraps a prober to record the duration and result of each probe, and to count the probes that were not sent. */
    public Function<ProbeTarget, ProbeAttempt<ProbeResult>> instrument(
            Function<ProbeTarget, ProbeAttempt<ProbeResult>> prober) {
        return target -> {
            long start = System.nanoTime();
            ProbeAttempt<ProbeResult> attempt = prober.apply(target);
            switch (attempt) {
                case ProbeAttempt.Sent<ProbeResult>(var result) -> {
                    Timer timer = result.success() ? successfulProbes : failedProbes;
                    timer.record(Duration.ofNanos(System.nanoTime() - start));
                }
                case ProbeAttempt.NotSent<ProbeResult> _ -> probesNotMade.increment();
            }
            return attempt;
        };
    }

    /** Returns the current values in Prometheus text format 0.0.4. */
    public synchronized String scrape() {
        List<PoolHealth> statuses = counters.poolStatuses().get();
        var configured = new ConfiguredPools(statuses);
        var objects = new ObjectMeters();
        reportMeters.update(report.get(), configured, objects);
        new WebhookMeters(objects).update(webhooks.get());
        new BackupMeters(objects, clock).update(lastBackup.get());
        counterMeters.refresh();
        sharedLinkMeters.update(sharedLinks.get());
        kernelLimitMeters.update(kernelLimits.get());
        Optional<TrafficView> traffic = counters.traffic().get();
        traffic.ifPresent(view -> new TrafficMeters(objects).update(view, openConnections.get(), configured));
        TrackedConnections tracked = counters.tracked().get();
        Optional<NatStatus> translated = sourceNat.get();
        new SourceNatMeters(objects).update(translated);
        new RetryMeters(objects)
                .update(translated.orElse(NatStatus.NONE).totals().retries(), statuses);
        new PoolMeters(objects)
                .update(
                        counters.pools().get(),
                        configured,
                        tracked,
                        translated.map(NatStatus::counts).orElse(EntryCounts.NONE));
        new ConnectionTableMeters(objects).update(tracked, traffic.map(TrafficView::copies));
        new ServiceMeters(objects).update(counters.services().get());
        new StatusMeters(objects).update(statuses, counters.nodes().get(), traffic, redundancy.get());
        return registry.scrape() + objects.text();
    }

    /** Removes the JVM's GC listeners. */
    @Override
    public void close() {
        gcMetrics.close();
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
