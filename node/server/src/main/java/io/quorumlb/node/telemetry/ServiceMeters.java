package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Tags;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealth.State;
import io.quorumlb.node.core.report.VipHealth;
import java.util.List;

/** Meters for the status of each listener, labelled by name, and of its VIP if that is an owned VIP. */
final class ServiceMeters {
    private static final double MILLIS_PER_SECOND = 1e3;

    private final ObjectMeters meters;

    ServiceMeters(ObjectMeters meters) {
        this.meters = meters;
    }

    /** Updates the meters of these listeners. A listener that is disabled or never had a member has no meters. */
    void update(List<ServiceHealth> services) {
        services.stream().filter(service -> service.state() != State.IDLE).forEach(this::update);
        services.stream().flatMap(service -> service.vip().stream()).distinct().forEach(this::update);
    }

    private void update(VipHealth vip) {
        Tags tags = Tags.of("vip", vip.vip().toString());
        if (vip.state() != VipHealth.State.WITHDRAWN) {
            meters.gauge(
                    "quorumlb.vip.answered",
                    "1 if the VIP's owner or provisional holder is verified to answer ARP/ND and to forward; absent for a withdrawn VIP",
                    tags,
                    vip.state() == VipHealth.State.ANSWERED ? 1 : 0);
        }
        meters.gauge(
                "quorumlb.vip.conflicts",
                "Hosts outside the cluster that also answer ARP/ND for the owned VIP",
                tags,
                vip.conflicts().size());
        vip.owner().ifPresent(owner -> {
            meters.gauge(
                    "quorumlb.vip.owner",
                    "Always 1; the label names the node that owns the VIP",
                    tags.and("node", owner.node().value()),
                    1);
            meters.gauge(
                    "quorumlb.vip.revision",
                    "The VIP's ownership revision, which rises with every change of owner",
                    tags,
                    (double) owner.revision());
        });
    }

    private void update(ServiceHealth service) {
        Tags tags = Tags.of(
                "listener",
                service.listener().name(),
                "vip",
                service.listener().vip().toString());
        meters.gauge(
                "quorumlb.service.up",
                "1 if the listener is serving clients, 0 if it is down",
                tags,
                service.state() == State.DOWN ? 0 : 1);
        meters.gauge(
                "quorumlb.service.degraded",
                "1 if the listener is serving clients but a member or a node is missing",
                tags,
                service.state() == State.DEGRADED ? 1 : 0);
        meters.gauge(
                "quorumlb.service.members.serving",
                "Members that receive the listener's traffic",
                tags,
                service.serving());
        meters.gauge(
                "quorumlb.service.members.wanted",
                "Members that should receive the listener's traffic",
                tags,
                service.desired());
        meters.gauge(
                "quorumlb.service.nodes",
                "Nodes that announce the listener's VIP and have verified its pool's table",
                tags,
                service.nodes());
        if (service.sinceMillis() > 0) {
            meters.gauge(
                    "quorumlb.service.changed.seconds",
                    "Time of the last change to the listener's serving members, in Unix seconds",
                    tags,
                    service.sinceMillis() / MILLIS_PER_SECOND);
        }
        if (service.state() != State.SERVING) {
            meters.gauge(
                    "quorumlb.service.reason",
                    "Always 1; the label gives the reason why the listener is degraded or down",
                    tags.and("reason", ReasonLabel.of(String.join("; ", service.reasons()))),
                    1);
        }
    }
}
