package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import java.time.InstantSource;

/** Meters for the node's disk, its clock and its identity, which a scraper does not otherwise know. */
final class EnvironmentMeters {
    private static final double MILLIS_PER_SECOND = 1e3;

    private EnvironmentMeters() {}

    static void register(MeterRegistry registry, NodeEnvironment environment) {
        Gauge.builder("quorumlb.node.identity", () -> 1)
                .description("Always 1; the labels give the node ID and software version")
                .tag("node", environment.node().value())
                .tag("version", environment.version())
                .register(registry);
        Gauge.builder("quorumlb.clock.seconds", environment.clock(), EnvironmentMeters::seconds)
                .description("The node's wall clock, in Unix seconds")
                .strongReference(true)
                .register(registry);
        new DiskSpaceMetrics(environment.data()).bindTo(registry);
    }

    private static double seconds(InstantSource clock) {
        return clock.millis() / MILLIS_PER_SECOND;
    }
}
