package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorumlb.node.core.report.ServiceStanding;
import io.quorumlb.node.core.report.ServiceStanding.State;
import java.util.List;

/** Meters of who is served, by the names that people know. */
final class ServiceMeters {
    private static final double MILLIS_PER_SECOND = 1e3;

    private final ObjectMeters meters;

    ServiceMeters(MeterRegistry registry) {
        meters = new ObjectMeters(registry);
    }

    /** Shows these from now on; one that never had a member, or is switched off, is not up nor down. */
    void show(List<ServiceStanding> services) {
        services.stream().filter(service -> service.state() != State.IDLE).forEach(this::show);
        meters.sweep();
    }

    private void show(ServiceStanding service) {
        Tags tags = Tags.of(
                "listener",
                service.listener().name(),
                "vip",
                service.listener().vip().toString());
        meters.gauge(
                "quorumlb.service.up",
                "1 if somebody serves the clients of the listener, 0 if nobody does",
                tags,
                service.state() == State.DOWN ? 0 : 1);
        meters.gauge(
                "quorumlb.service.degraded",
                "1 if the listener's clients are served, but a member or a node is missing",
                tags,
                service.state() == State.DEGRADED ? 1 : 0);
        meters.gauge(
                "quorumlb.service.members.serving",
                "Members that take the listener's traffic",
                tags,
                service.serving());
        meters.gauge(
                "quorumlb.service.members.wanted",
                "Members that are to take the listener's traffic",
                tags,
                service.wanted());
        meters.gauge(
                "quorumlb.service.nodes",
                "Nodes that announce the listener's VIP and have proven the table of its pool",
                tags,
                service.nodes());
        if (service.sinceMillis() > 0) {
            meters.gauge(
                    "quorumlb.service.changed.seconds",
                    "Since when the same members serve the listener, seconds since 1970",
                    tags,
                    service.sinceMillis() / MILLIS_PER_SECOND);
        }
        if (service.state() != State.SERVING) {
            meters.gauge(
                    "quorumlb.service.reason",
                    "1; why the listener is degraded or down",
                    tags.and("reason", ReasonLabel.of(String.join("; ", service.reasons()))),
                    1);
        }
    }
}
