package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import java.time.InstantSource;

/** Meters of what a node runs on: its disk, its clock; and its name, which a scraper does not know. */
final class InstallationMeters {
    private static final double MILLIS_PER_SECOND = 1e3;

    private InstallationMeters() {}

    static void register(MeterRegistry registry, Installation installation) {
        Gauge.builder("quorumlb.node.identity", () -> 1)
                .description("1; its labels say which node this is and which version it runs")
                .tag("node", installation.node().value())
                .tag("version", installation.version())
                .register(registry);
        Gauge.builder("quorumlb.clock.seconds", installation.wall(), InstallationMeters::seconds)
                .description("The node's wall clock, seconds since 1970")
                .strongReference(true)
                .register(registry);
        new DiskSpaceMetrics(installation.data()).bindTo(registry);
    }

    private static double seconds(InstantSource wall) {
        return wall.millis() / MILLIS_PER_SECOND;
    }
}
