package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumlb.node.admission.Admission;
import io.quorumlb.node.admission.CallClass;

/** The metrics of load shedding. */
final class AdmissionMeters {
    private AdmissionMeters() {}

    static void register(MeterRegistry registry, Admission admission) {
        for (CallClass kind : CallClass.values()) {
            FunctionCounter.builder("quorumlb.api.shed", admission, it -> it.rejected(kind))
                    .description("API calls rejected because of overload, by class: urgent, write or read")
                    .tag("class", kind.label())
                    .register(registry);
        }
        Gauge.builder("quorumlb.api.rate.limit", () -> admission.rateLimit().orElse(0))
                .description("Writes per second that one caller may make during an overload; 0 without a limit")
                .register(registry);
    }
}
