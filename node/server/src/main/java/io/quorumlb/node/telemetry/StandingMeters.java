package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorumlb.node.core.report.NodeStanding;
import io.quorumlb.node.core.report.PoolStanding;
import io.quorumlb.node.core.report.PoolStanding.OfMember;
import io.quorumlb.node.core.state.dataplane.TrafficView;
import io.quorumlb.ovs.pipeline.DropCause;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Meters of who takes part: pools, members and nodes, by the names that people know. */
final class StandingMeters {
    private static final double MILLIS_PER_SECOND = 1e3;

    private final ObjectMeters meters;

    StandingMeters(MeterRegistry registry) {
        meters = new ObjectMeters(registry);
    }

    /** Shows these from now on, and nobody who is not among them. */
    void show(List<PoolStanding> pools, List<NodeStanding> nodes, Optional<TrafficView> traffic) {
        Map<Integer, Double> rates = new HashMap<>();
        Map<Integer, Long> refused = new HashMap<>();
        Map<Integer, Long> remaining = new HashMap<>();
        traffic.ifPresent(view -> {
            view.members()
                    .forEach(of -> rates.merge(of.member().id(), of.forwarded().packetsPerSecond(), Double::sum));
            view.leaving().forEach(of -> remaining.put(of.member().id(), of.connections()));
            view.drops().stream()
                    .filter(of -> refuses(of.drop().cause()))
                    .forEach(of -> refused.merge(
                            of.drop().poolId(), of.dropped().total().packets(), Long::sum));
        });
        for (PoolStanding pool : pools) {
            Tags tags = Tags.of(
                    "pool",
                    Integer.toString(pool.pool().id()),
                    "pool_name",
                    pool.pool().name());
            show(pool, tags);
            Optional.ofNullable(refused.get(pool.pool().id()))
                    .ifPresent(packets -> meters.counter(
                            "quorumlb.pool.refused.packets",
                            "Packets of clients that found no member: dropped or refused",
                            tags,
                            packets));
            pool.members().forEach(member -> {
                Tags named = tags.and("member", member.member().name());
                show(member, named, rates);
                Optional.ofNullable(remaining.get(member.member().id()))
                        .ifPresent(connections -> meters.gauge(
                                "quorumlb.member.remaining.connections",
                                "TCP connections that a member still has which gets no new ones, as far as they have"
                                        + " talked",
                                named,
                                connections));
            });
        }
        nodes.forEach(this::show);
        meters.sweep();
    }

    private static boolean refuses(DropCause cause) {
        return cause == DropCause.NO_MEMBER || cause == DropCause.REJECTED;
    }

    private void show(PoolStanding pool, Tags tags) {
        pool.up()
                .ifPresent(up -> meters.gauge(
                        "quorumlb.pool.up",
                        "1 if a member takes the pool's traffic, 0 if nobody does any more",
                        tags,
                        flag(up)));
        meters.gauge("quorumlb.pool.members.serving", "Members that take the pool's traffic", tags, pool.serving());
        meters.gauge(
                "quorumlb.pool.members.wanted", "Members that are to take the pool's traffic", tags, pool.wanted());
        meters.gauge(
                "quorumlb.pool.members.unobserved",
                "Members without fresh check results from a majority of the nodes",
                tags,
                pool.unobserved());
        changed(
                "quorumlb.pool.changed.seconds",
                "the pool has been served by the same members",
                tags,
                pool.sinceMillis());
    }

    private void show(OfMember member, Tags tags, Map<Integer, Double> rates) {
        member.up()
                .ifPresent(up -> meters.gauge(
                        "quorumlb.member.up",
                        "1 if a majority of the nodes sees the member up, 0 if down",
                        tags,
                        flag(up)));
        meters.gauge("quorumlb.member.serving", "1 if the member takes traffic", tags, flag(member.serving()));
        meters.gauge(
                "quorumlb.member.wanted",
                "1 if the member is to take traffic, 0 if it is drained or held down",
                tags,
                flag(member.wanted()));
        changed("quorumlb.member.changed.seconds", "the member serves, or does not", tags, member.sinceMillis());
        if (!member.wanted() && !member.serving()) {
            meters.gauge(
                    "quorumlb.member.remaining.packets.per.second",
                    "Packets a second that a member still gets which is to get nothing new: those of connections that"
                            + " it has",
                    tags,
                    rates.getOrDefault(member.member().id(), 0.0));
        }
    }

    private void show(NodeStanding node) {
        Tags tags = Tags.of("node", node.node().value());
        meters.gauge(
                "quorumlb.node.serving",
                "1 if the node takes its part of the traffic, as the node that is asked sees it",
                tags,
                flag(node.serving()));
        meters.gauge(
                "quorumlb.node.maintenance",
                "1 if an operator has taken the node out of traffic",
                tags,
                flag(node.maintenance()));
        meters.gauge(
                "quorumlb.node.other.tables",
                "Pools of which the node has built another slot table than was committed",
                tags,
                node.otherTables());
        if (!node.reason().isEmpty()) {
            meters.gauge(
                    "quorumlb.node.reason",
                    "1; what is wrong with the node",
                    tags.and("reason", ReasonLabel.of(node.reason())),
                    1);
        }
    }

    private void changed(String name, String what, Tags tags, long sinceMillis) {
        if (sinceMillis > 0) {
            meters.gauge(name, "Since when " + what + ", seconds since 1970", tags, sinceMillis / MILLIS_PER_SECOND);
        }
    }

    private static double flag(boolean value) {
        return value ? 1 : 0;
    }
}
