package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.ovs.pipeline.TrackedConnections;
import java.util.List;
import java.util.Locale;

/** Meters of who is left in each pool, by its id. */
final class PoolMeters {
    private final ObjectMeters meters;

    PoolMeters(MeterRegistry registry) {
        meters = new ObjectMeters(registry);
    }

    /** Shows these from now on, and no pool that is not among them. */
    void show(List<PoolMembers> pools, TrackedConnections connections) {
        for (PoolMembers members : pools) {
            Tags pool = Tags.of("pool", Integer.toString(members.pool().id()));
            meters.gauge("quorumlb.pool.members", "Members that the pool has", pool, members.configured());
            meters.gauge(
                    "quorumlb.pool.members.eligible",
                    "Members of the pool that take traffic in the committed generation",
                    pool,
                    members.eligible());
            meters.gauge(
                    "quorumlb.pool.empty",
                    "1 while the pool has nobody for the clients of its listeners",
                    pool,
                    members.empty() ? 1 : 0);
            for (Protocol protocol : Protocol.values()) {
                connections
                        .of(members.pool().id(), protocol)
                        .ifPresent(count -> meters.gauge(
                                "quorumlb.pool.tracked.connections",
                                "Connections of the pool that the switch remembers, at most " + TrackedConnections.MAX,
                                pool.and("protocol", protocol.name().toLowerCase(Locale.ROOT)),
                                count));
            }
        }
        meters.sweep();
    }
}
