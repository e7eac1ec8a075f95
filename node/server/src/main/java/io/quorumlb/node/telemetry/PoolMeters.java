package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Tags;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Meters for the member counts of each pool, labelled by pool ID. */
final class PoolMeters {
    private final ObjectMeters meters;

    PoolMeters(ObjectMeters meters) {
        this.meters = meters;
    }

    /** Updates the meters of these pools. */
    void update(
            List<PoolMembers> pools,
            ConfiguredPools configured,
            TrackedConnections connections,
            EntryCounts sourceNat) {
        Map<Integer, List<PoolMembers>> tables = pools.stream()
                .collect(Collectors.groupingBy(
                        members -> configured.idOf(members.pool().id())));
        for (PoolMembers members :
                pools.stream().filter(members -> !members.pool().portPool()).toList()) {
            List<PoolMembers> ports = tables.getOrDefault(members.pool().id(), List.of());
            Tags pool = Tags.of("pool", Integer.toString(members.pool().id()));
            meters.gauge("quorumlb.pool.members", "Configured members of the pool", pool, members.configured());
            meters.gauge(
                    "quorumlb.pool.members.eligible",
                    "Eligible members of the pool in the committed generation",
                    pool,
                    members.eligible());
            meters.gauge(
                    "quorumlb.pool.empty",
                    "1 while the pool has no eligible members for its listeners",
                    pool,
                    members.empty() ? 1 : 0);
            if (members.pool().dns().isPresent()) {
                meters.gauge(
                        "quorumlb.pool.dns.problem",
                        "1 while the members do not follow the pool's DNS name; only for pools with one",
                        pool,
                        members.dnsProblem() ? 1 : 0);
            }
            connections
                    .swept()
                    .map(swept -> swept.clients().get(members.pool().id()))
                    .ifPresent(count -> meters.gauge(
                            "quorumlb.pool.affinity.clients",
                            "Clients whose member the node has recorded, at most 65536; only for pools with client affinity",
                            pool,
                            count));
            for (Protocol protocol : Protocol.values()) {
                ports.stream()
                        .flatMap(port -> Stream.of(
                                connections.of(port.pool().id(), protocol),
                                sourceNat.of(port.pool().id(), protocol)))
                        .flatMap(Optional::stream)
                        .reduce(Long::sum)
                        .ifPresent(count -> meters.gauge(
                                "quorumlb.pool.tracked.connections",
                                "Tracked connections of the pool, including copies from other nodes; with source NAT only the open, lasting ones",
                                pool.and("protocol", protocol.name().toLowerCase(Locale.ROOT)),
                                count));
            }
        }
        connections
                .sourceNat()
                .ifPresent(count -> meters.gauge(
                        "quorumlb.source.nat.connections",
                        "Source NAT connections on the userspace datapath, including recently closed ones; at most "
                                + TrackedConnections.SOURCE_NAT_MAX,
                        Tags.empty(),
                        count));
    }
}
