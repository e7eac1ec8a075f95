package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.quorumlb.node.limits.LimitStatus;
import java.util.ArrayList;
import java.util.List;

/** The metrics of the kernel limits. A node without a host of its own has none. */
final class KernelLimitMeters {
    private final MultiGauge values;
    private final MultiGauge usages;

    KernelLimitMeters(MeterRegistry registry) {
        values = MultiGauge.builder("quorumlb.kernel.limit")
                .description("Current value of a kernel limit that grows with the cluster")
                .register(registry);
        usages = MultiGauge.builder("quorumlb.kernel.limit.usage.ratio")
                .description("Share of a kernel limit that is in use; above 1 if the configuration does not fit")
                .register(registry);
    }

    void update(List<LimitStatus> limits) {
        List<Row<?>> valueRows = new ArrayList<>();
        List<Row<?>> usageRows = new ArrayList<>();
        for (LimitStatus status : limits) {
            Tags tags = Tags.of("limit", status.limit().label());
            valueRows.add(Row.of(tags, status.value()));
            status.usage().ifPresent(usage -> usageRows.add(Row.of(tags, usage)));
        }
        values.register(valueRows, true);
        usages.register(usageRows, true);
    }
}
