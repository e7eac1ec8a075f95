package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumlb.consensus.pool.TableCache;
import java.util.function.ToDoubleFunction;

/** Meters for the slot table cache. */
final class TableMeters {
    private TableMeters() {}

    static void register(MeterRegistry registry) {
        register(registry, "found", _ -> TableCache.hits());
        register(registry, "built", _ -> TableCache.misses());
    }

    private static void register(MeterRegistry registry, String result, ToDoubleFunction<String> count) {
        FunctionCounter.builder("quorumlb.tables", result, count)
                .description("Slot table cache lookups, by result: found or built")
                .tag("result", result)
                .register(registry);
    }
}
