package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Tags;
import io.quorumlb.ovs.connection.NatStatus;
import java.util.Optional;

/** Meters for the copies and the log of source NAT connections. A node without a source NAT listener has none. */
final class SourceNatMeters {
    private final ObjectMeters meters;

    SourceNatMeters(ObjectMeters meters) {
        this.meters = meters;
    }

    void update(Optional<NatStatus> status) {
        status.ifPresent(this::update);
    }

    private void update(NatStatus status) {
        meters.gauge(
                "quorumlb.source.nat.unprotected.connections",
                "Lasting source NAT connections of this node that another forwarding node lacks; all of them without such a node. While their number is unknown, a lower bound, or NaN instead of 0",
                Tags.empty(),
                status.unknown().isPresent() && status.unprotected() == 0 ? Double.NaN : (double) status.unprotected());
        meters.gauge(
                "quorumlb.source.nat.unprotected.unknown",
                "1 while the node does not know the number of its unprotected connections",
                Tags.empty(),
                status.unknown().isPresent() ? 1 : 0);
        meters.counter(
                "quorumlb.source.nat.copies.sent",
                "Copies of source NAT connections that other nodes have confirmed, once for each node",
                Tags.empty(),
                status.totals().sent());
        meters.counter(
                "quorumlb.source.nat.copies.received",
                "Copies of source NAT connections from other nodes, including transfers",
                Tags.empty(),
                status.totals().received());
        meters.counter(
                "quorumlb.source.nat.resynchronisations",
                "Times that conntrack events or queued copies were lost, so that all source NAT connections were listed again",
                Tags.empty(),
                status.totals().resynchronisations());
        meters.counter(
                "quorumlb.source.nat.resets",
                "Source NAT connections whose client this node has reset, because they were ended or unknown",
                Tags.empty(),
                status.totals().resets());
        meters.counter(
                "quorumlb.connection.log.records",
                "Records of connections that this node has written to its connection log",
                Tags.empty(),
                status.totals().logged());
        meters.counter(
                "quorumlb.connection.log.lost.records",
                "Records that are missing from this node's connection log. Each loss of conntrack events counts as one",
                Tags.empty(),
                status.totals().logLost());
    }
}
