package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Tags;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.report.NodeHealth;
import io.quorumlb.node.core.report.PoolHealth;
import io.quorumlb.node.core.report.PoolHealth.MemberHealth;
import io.quorumlb.node.core.report.Redundancy;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Meters for the status of pools, members and nodes, labelled by name. */
final class StatusMeters {
    private static final double MILLIS_PER_SECOND = 1e3;

    private final ObjectMeters meters;

    /** A member of a configured pool, on all ports of its service. */
    private record Server(int pool, String name) {}

    StatusMeters(ObjectMeters meters) {
        this.meters = meters;
    }

    /** Updates the meters of these objects. */
    void update(
            List<PoolHealth> pools,
            List<NodeHealth> nodes,
            Optional<TrafficView> traffic,
            Optional<Redundancy> redundancy) {
        var configured = new ConfiguredPools(pools);
        Function<Member, Server> server = member -> new Server(configured.idOf(member.poolId()), member.name());
        Map<Server, Double> rates = new HashMap<>();
        Map<Integer, Long> dropped = new HashMap<>();
        Map<Server, Long> remaining = new HashMap<>();
        traffic.ifPresent(view -> {
            view.members().stream()
                    .filter(of -> !of.member().retired())
                    .forEach(of -> rates.merge(
                            server.apply(of.member()), of.forwarded().packetsPerSecond(), Double::sum));
            view.leaving().stream()
                    .filter(of -> !of.member().retired())
                    .forEach(of -> remaining.merge(server.apply(of.member()), of.connections(), Long::sum));
            view.drops().stream()
                    .filter(of -> isNoMemberDrop(of.drop().cause()))
                    .forEach(of -> dropped.merge(
                            configured.idOf(of.drop().poolId()),
                            of.dropped().total().packets(),
                            Long::sum));
        });
        for (PoolHealth pool : pools) {
            Tags tags = Tags.of(
                    "pool",
                    Integer.toString(pool.pool().id()),
                    "pool_name",
                    pool.pool().name());
            update(pool, tags);
            Optional.ofNullable(dropped.get(pool.pool().id()))
                    .ifPresent(packets -> meters.counter(
                            "quorumlb.pool.refused.packets",
                            "Client packets dropped or rejected because the pool had no eligible members",
                            tags,
                            packets));
            pool.members().forEach(member -> {
                Tags named = tags.and("member", member.member().name());
                update(member, named, rates.getOrDefault(server.apply(member.member()), 0.0));
                updateBalance(pool, member.member(), named);
                Optional.ofNullable(remaining.get(server.apply(member.member())))
                        .ifPresent(connections -> meters.gauge(
                                "quorumlb.member.remaining.connections",
                                "Open TCP connections of a member that receives no new ones; counts only connections that have sent packets",
                                named,
                                connections));
            });
        }
        nodes.forEach(this::update);
        redundancy.ifPresent(this::update);
    }

    private static boolean isNoMemberDrop(DropCause cause) {
        return cause == DropCause.NO_MEMBER || cause == DropCause.REJECTED;
    }

    private void update(PoolHealth pool, Tags tags) {
        pool.up()
                .ifPresent(up -> meters.gauge(
                        "quorumlb.pool.up",
                        "1 if the pool has a serving member, 0 if it no longer has one",
                        tags,
                        flag(up)));
        meters.gauge(
                "quorumlb.pool.forwarding",
                "Always 1; the label gives the pool's forwarding mode",
                tags.and("mode", pool.pool().forwarding().label()),
                1);
        meters.gauge("quorumlb.pool.members.serving", "Members that receive the pool's traffic", tags, pool.serving());
        meters.gauge(
                "quorumlb.pool.members.wanted", "Members that should receive the pool's traffic", tags, pool.desired());
        meters.gauge(
                "quorumlb.pool.members.unobserved",
                "Members without fresh probe results from a majority of the nodes",
                tags,
                pool.unobserved());
        changeTimeGauge("quorumlb.pool.changed.seconds", "the pool's serving members", tags, pool.sinceMillis());
        if (pool.members().stream().anyMatch(member -> pool.pool().limitOf(member.member()) > 0)) {
            meters.gauge(
                    "quorumlb.pool.full",
                    "1 if all serving members are full, so that new connections exceed their limits",
                    tags,
                    flag(pool.allFull()));
        }
    }

    private void updateBalance(PoolHealth pool, Member member, Tags tags) {
        int limit = pool.pool().limitOf(member);
        if (limit > 0) {
            meters.gauge(
                    "quorumlb.member.connection.limit", "The member's soft limit of open connections", tags, limit);
            meters.gauge(
                    "quorumlb.member.full",
                    "1 if the member has reached its connection limit",
                    tags,
                    flag(pool.load().full().contains(member.id())));
        }
        if (pool.pool().balance() == BalanceMethod.LEAST_CONNECTIONS) {
            meters.gauge(
                    "quorumlb.member.weight.ratio",
                    "The part of its effective weight that least connections lets the member use, 0.01 to 1",
                    tags,
                    pool.load().percent(member.id()) / (double) LoadWeights.ALL);
        }
    }

    private void update(MemberHealth member, Tags tags, double packetsPerSecond) {
        member.up()
                .ifPresent(up -> meters.gauge(
                        "quorumlb.member.up",
                        "1 if a majority of the nodes observes the member as up, 0 if down on any port",
                        tags,
                        flag(up)));
        meters.gauge("quorumlb.member.serving", "1 if the member receives traffic", tags, flag(member.serving()));
        meters.gauge(
                "quorumlb.member.wanted",
                "1 if the member should receive traffic, 0 if it is drained or held down",
                tags,
                flag(member.desired()));
        member.reportedWeight()
                .ifPresent(weight -> meters.gauge(
                        "quorumlb.member.reported.weight",
                        "The committed weight that the member reports to its health check",
                        tags,
                        weight));
        changeTimeGauge("quorumlb.member.changed.seconds", "the member's serving state", tags, member.sinceMillis());
        if (!member.desired() && !member.serving()) {
            meters.gauge(
                    "quorumlb.member.remaining.packets.per.second",
                    "Packet rate on the remaining connections of a member that receives no new ones",
                    tags,
                    packetsPerSecond);
        }
    }

    private void update(NodeHealth node) {
        Tags tags = Tags.of("node", node.node().value());
        if (node.witness()) {
            meters.gauge(
                    "quorumlb.witness.up",
                    "1 if the witness is reachable and follows the Raft log, as seen by the scraped node",
                    tags,
                    flag(node.serving()));
        } else {
            meters.gauge(
                    "quorumlb.node.serving",
                    "1 if the node is forwarding its share of the traffic, as seen by the scraped node",
                    tags,
                    flag(node.serving()));
        }
        meters.gauge(
                "quorumlb.node.maintenance",
                "1 if an operator has put the node into maintenance",
                tags,
                flag(node.maintenance()));
        meters.gauge(
                "quorumlb.node.other.tables",
                "Pools for which the node built a slot table that differs from the committed one",
                tags,
                node.mismatchedPools());
        if (!node.reason().isEmpty()) {
            meters.gauge(
                    "quorumlb.node.reason",
                    "Always 1; the label describes the node's problem",
                    tags.and("reason", ReasonLabel.of(node.reason())),
                    1);
        }
    }

    private void update(Redundancy redundancy) {
        String reason = redundancy.risks().stream()
                .map(risk -> "without %s, %s".formatted(risk.node(), risk.reason()))
                .findFirst()
                .orElse(redundancy.unknownReason());
        meters.gauge(
                "quorumlb.redundancy",
                "Always 1; the state is redundant if the cluster would survive the loss of any one node, otherwise at_risk or unknown",
                Tags.of("state", redundancy.state().name().toLowerCase(Locale.ROOT), "reason", ReasonLabel.of(reason)),
                1);
    }

    private void changeTimeGauge(String name, String subject, Tags tags, long sinceMillis) {
        if (sinceMillis > 0) {
            meters.gauge(
                    name,
                    "Time of the last change to " + subject + ", in Unix seconds",
                    tags,
                    sinceMillis / MILLIS_PER_SECOND);
        }
    }

    private static double flag(boolean value) {
        return value ? 1 : 0;
    }
}
