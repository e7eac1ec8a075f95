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
    private final Map<Series, Kept> meters = new HashMap<>();
    private long scrape;

    /** A metric name and its labels. */
    private record Series(String name, Tags tags) {}

    private record Kept(Meter meter, Shown shown) {}

    /** A meter's value and the scrape that last updated it. */
    private static final class Shown {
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
        show(
                new Series(name, tags),
                value,
                shown -> Gauge.builder(name, shown, Shown::value)
                        .description(description)
                        .tags(tags)
                        .register(registry));
    }

    /** Sets a counter for the current scrape. */
    void counter(String name, String description, Tags tags, long count) {
        show(
                new Series(name, tags),
                (double) count,
                shown -> FunctionCounter.builder(name, shown, Shown::value)
                        .description(description)
                        .tags(tags)
                        .register(registry));
    }

    private void show(Series series, double value, Function<Shown, Meter> maker) {
        Shown shown = meters.computeIfAbsent(series, _ -> {
                    var made = new Shown();
                    return new Kept(maker.apply(made), made);
                })
                .shown();
        shown.value = value;
        shown.scrape = scrape;
    }

    /** Ends a scrape and removes the meters that it did not update, because their objects are deleted. */
    void sweep() {
        meters.values().removeIf(kept -> {
            boolean gone = kept.shown().scrape != scrape;
            if (gone) {
                registry.remove(kept.meter());
            }
            return gone;
        });
        scrape++;
    }
}
