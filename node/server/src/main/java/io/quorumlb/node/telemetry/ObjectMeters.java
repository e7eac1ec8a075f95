package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Meters for objects that can be created and deleted. A meter is registered once and removed after the first scrape
 * that does not update it.
 */
final class ObjectMeters {
    private final MeterRegistry registry;
    private final Map<Series, Registered> meters = new HashMap<>();
    private long scrape;

    /** A metric name and its labels. */
    private record Series(String name, Tags tags) {}

    private record Registered(Meter meter, Sample sample) {}

    /** A meter's value and the scrape that last updated it. */
    private static final class Sample {
        private volatile double value;
        private long scrape;

        double value() {
            return value;
        }
    }

    ObjectMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Sets a gauge for the current scrape. */
    void gauge(String name, String description, Tags tags, double value) {
        update(
                new Series(name, tags),
                value,
                sample -> Gauge.builder(name, sample, Sample::value)
                        .description(description)
                        .tags(tags)
                        .register(registry));
    }

    /** Sets a counter for the current scrape. */
    void counter(String name, String description, Tags tags, long count) {
        update(
                new Series(name, tags),
                (double) count,
                sample -> FunctionCounter.builder(name, sample, Sample::value)
                        .description(description)
                        .tags(tags)
                        .register(registry));
    }

    private void update(Series series, double value, Function<Sample, Meter> factory) {
        Sample sample = meters.computeIfAbsent(series, _ -> {
                    var created = new Sample();
                    return new Registered(factory.apply(created), created);
                })
                .sample();
        sample.value = value;
        sample.scrape = scrape;
    }

    /** Ends a scrape and removes the meters that it did not update, because their objects are deleted. */
    void sweep() {
        meters.values().removeIf(registered -> {
            boolean stale = registered.sample().scrape != scrape;
            if (stale) {
                registry.remove(registered.meter());
            }
            return stale;
        });
        scrape++;
    }
}
