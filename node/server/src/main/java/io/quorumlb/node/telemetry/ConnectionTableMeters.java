package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Tags;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import java.util.Optional;

/** Meters for the replicated connection table. A node that does not use it has none. */
final class ConnectionTableMeters {
    private final ObjectMeters meters;

    ConnectionTableMeters(ObjectMeters meters) {
        this.meters = meters;
    }

    void update(TrackedConnections tracked, Optional<TrafficView.Copies> copies) {
        tracked.swept().ifPresent(swept -> {
            meters.gauge(
                    "quorumlb.connection.table.entries",
                    "Entries of the connection table at the last sweep, including copies and closed connections",
                    Tags.empty(),
                    (double) swept.counts().total());
            meters.counter(
                    "quorumlb.connection.entries.repeated",
                    "Entries that the sweep has repeated to the other nodes",
                    Tags.empty(),
                    swept.repeated());
            tracked.usage().ifPresent(this::update);
            copies.ifPresent(this::update);
        });
    }

    private void update(TrafficView.Copies copies) {
        meters.counter(
                "quorumlb.connection.copies.sent",
                "Copies that the switch sent as connections opened and closed, once for all other nodes; includes the dropped ones",
                Tags.empty(),
                copies.made());
        meters.counter(
                "quorumlb.connection.copies.dropped",
                "Copies that the switch dropped because they exceeded the rate limit",
                Tags.empty(),
                copies.dropped());
        meters.counter(
                "quorumlb.connection.copies.received",
                "Copies that the switch accepted from other nodes, including repeated entries",
                Tags.empty(),
                copies.received());
    }

    private void update(TrackedConnections.Usage usage) {
        meters.gauge(
                "quorumlb.connection.table.capacity",
                "Entry limit of the connection table; on the kernel datapath nf_conntrack_max, which the host shares",
                Tags.empty(),
                (double) usage.capacity());
        meters.gauge(
                "quorumlb.connection.table.usage.ratio",
                "Entries of the fullest shard or source NAT zone divided by its limit; on the kernel datapath all of the host's entries",
                Tags.empty(),
                usage.fullest());
    }
}
