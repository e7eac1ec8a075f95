package io.quorumlb.simulation;

import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.wire.GuardCodec;
import io.quorumlb.consensus.wire.MonitorCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.net.Forwarding;
import io.quorumlb.proto.v1.Affinity;
import io.quorumlb.proto.v1.BalanceMethod;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.HashFields;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.ProbeAddress;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.ServiceConfig;
import java.util.List;
import java.util.Map;

/**
 * Generates the objects of write requests. There are few names and addresses, so deleted objects are often re-created.
 */
final class RequestObjects {
    static final List<String> POOLS = List.of("a", "b", "c");
    static final List<String> LISTENERS = List.of("l1", "l2", "l3", "l4");
    static final List<String> LOAD_BALANCERS = List.of("lb1", "lb2");

    /** No node is attached to these. */
    static final List<String> SEGMENTS = List.of("p4", "p5");

    /** The label by which Apply prunes. */
    static final Map<String, String> OWNED = Map.of("team", "api");

    private final World world;
    private final SeededRandom dice;
    final FilterRequests filters;

    RequestObjects(World world, SeededRandom dice) {
        this.world = world;
        this.dice = dice;
        this.filters = new FilterRequests(world, dice);
    }

    /** Returns any value of a protobuf enum except the unspecified one. */
    <E extends Enum<E>> E any(E[] values) {
        return dice.pick(List.of(values).subList(1, values.length - 1));
    }

    Map<String, String> labels() {
        return dice.percent(50) ? OWNED : Map.of("tier", "t" + dice.below(3));
    }

    Segment segment(String name) {
        int network = 40 + 10 * (1 + SEGMENTS.indexOf(name));
        var segment = Segment.newBuilder()
                .setName(name)
                .setPrefix("10.%d.1.0/24".formatted(network))
                .putAllLabels(labels());
        for (SimNode node : world.forwarders()) {
            if (dice.percent(80)) {
                segment.addGateways(Gateway.newBuilder()
                        .setNode(node.id.value())
                        .setAddress("10.%d.1.%d".formatted(network, 250 - SimTopology.number(node.id))));
            }
        }
        if (dice.percent(30)) {
            segment.setRouter("10.%d.1.1".formatted(network));
        }
        if (segment.getGatewaysCount() > 0 && dice.percent(30)) {
            segment.addSourceAddresses(segment.getGateways(0).toBuilder().setAddress("10.%d.1.200".formatted(network)));
        }
        return segment.build();
    }

    Pool pool(String name) {
        var pool = Pool.newBuilder()
                .setName(name)
                .setAlgorithm(any(HashAlgorithm.values()))
                .setSlots(WorldSettings.SLOTS)
                .setMonitor(monitor())
                .setGuards(guards())
                .setMinEligible(1 + dice.below(2))
                .setExpectedHealthy(POOLS.indexOf(name) + 1)
                .setForwarding(WireEnums.FORWARDING.toWire(forwarding(name)))
                .setOnFailure(WireEnums.ON_FAILURE.toWire(dice.pick(List.of(OnFailure.values()))))
                .setTcpIdleTimeoutMillis(dice.pick(List.of(0, 3_600_000, 86_400_000)))
                .setUdpIdleTimeoutMillis(dice.pick(List.of(0, 10_000, 300_000)))
                // The checks of the permanent pool's slots expect its listener's own hash.
                .setAffinityTimeoutMillis(name.equals(SimTopology.POOL) ? 0 : dice.pick(List.of(0, 0, 20_000)))
                .putAllLabels(labels());
        if (pool.getForwarding() == WireEnums.FORWARDING.toWire(Forwarding.SOURCE_NAT) && pool.getMinEligible() > 1) {
            pool.setBalance(BalanceMethod.BALANCE_METHOD_LEAST_CONNECTIONS).setMemberMaxConnections(5);
        }
        if (dice.percent(20)) {
            pool.setFollow(dice.percent(50) ? SimTopology.POOL : dice.pick(POOLS))
                    .setPort(9000 + POOLS.indexOf(name));
        }
        return pool.build();
    }

    /** The permanent pool keeps to the modes of the world. The others mostly get one that its links allow. */
    private Forwarding forwarding(String pool) {
        return dice.pick(
                pool.equals(SimTopology.POOL) || dice.percent(60)
                        ? world.settings.network().modes()
                        : List.of(Forwarding.NAT, Forwarding.SOURCE_NAT, Forwarding.DIRECT));
    }

    /** The timing stays that of the world, by which {@link ProbeOracle} counts. */
    HealthMonitor monitor() {
        var monitor = MonitorCodec.toWire(world.settings.monitor()).toBuilder();
        if (dice.percent(20)) {
            monitor.setAddress(any(ProbeAddress.values()));
        }
        return switch (dice.below(3)) {
            case 0 -> monitor.setPath("/health" + dice.below(3)).build();
            case 1 -> monitor.setPort(7000 + dice.below(2)).build();
            default ->
                monitor.clearPath()
                        .clearMethod()
                        .clearExpectStatus()
                        .clearTls()
                        .setType(dice.pick(List.of(MonitorType.MONITOR_TYPE_TCP, MonitorType.MONITOR_TYPE_GRPC)))
                        .build();
        };
    }

    /** Flapping and timing stay those of the world, from which {@link ConvergenceBound} is computed. */
    PoolGuards guards() {
        return GuardCodec.toWire(world.settings.guards()).toBuilder()
                .setMovedMaxPercent(dice.pick(List.of(30, 60, 100)))
                .setMassFailurePercent(dice.pick(List.of(50, 100)))
                .build();
    }

    Member member(String pool) {
        int host = (int) dice.between(1, WorldSettings.HOSTS_MAX);
        var member = Member.newBuilder()
                .setPool(pool)
                .setName(SimTopology.hostName(host))
                .setSegment(world.topology.segmentOf(host))
                .setAddress(world.topology.key(host).address() + ":" + (SimTopology.MEMBER_PORT + dice.below(4)))
                .setWeight(dice.below(5))
                .putAllLabels(labels());
        if (dice.percent(5)) {
            member.setSegment(SEGMENTS.getFirst()).setAddress("10.50.1.%d:8080".formatted(100 + host));
        }
        return member.build();
    }

    /** Returns a service with the name of a pool, so that the other RPCs change its objects too. */
    ServiceConfig service(String name) {
        var service = ServiceConfig.newBuilder()
                .setName(name)
                .setVip(world.topology.vip(10) + ":" + dice.pick(List.of("8081", "8082", "8081,8083")))
                .addProtocols(Protocol.PROTOCOL_TCP)
                .setPool(pool(name).toBuilder()
                        .clearName()
                        .clearLabels()
                        .clearFollow()
                        .clearPort()
                        .clearAlgorithm())
                .putAllLabels(labels());
        if (dice.percent(30)) {
            service.addProtocols(Protocol.PROTOCOL_UDP);
        }
        for (int count = 1 + dice.below(3); count > 0; count--) {
            service.addMembers(member(name).toBuilder().clearPool().clearLabels());
        }
        return service.build();
    }

    LoadBalancer loadBalancer(String name) {
        return LoadBalancer.newBuilder()
                .setName(name)
                .setVip(world.topology.vip(20 + LOAD_BALANCERS.indexOf(name)).toString())
                .setState(any(LoadBalancerState.values()))
                .putAllLabels(labels())
                .build();
    }

    Listener listener(String name, String pool) {
        var listener = Listener.newBuilder()
                .setName(name)
                .setPool(pool)
                .setHash(any(HashFields.values()))
                .putAllLabels(labels());
        if (dice.percent(20)) {
            listener.setMaxNewConnectionsPerSecond(100 << dice.below(3));
        }
        filters.addTo(listener);
        // With fragments, the write must be rejected.
        listener.setMaxNewConnectionsPerSecondPerClient(listener.getMaxNewConnectionsPerSecond() > 100 ? 10 : 0);
        String usualVip = world.topology.vip(10).toString();
        if (dice.percent(20)) {
            listener.setLoadBalancer(dice.pick(LOAD_BALANCERS));
        } else {
            listener.setVip(dice.pick(List.of(
                    usualVip,
                    usualVip,
                    usualVip,
                    "10.99.0.21",
                    world.topology.vip().toString(),
                    "fd00:99::20")));
        }
        listener.setProtocol(dice.percent(70) ? Protocol.PROTOCOL_TCP : Protocol.PROTOCOL_UDP);
        switch (dice.below(10)) {
            case 0 -> listener.setProtocol(Protocol.PROTOCOL_ANY);
            case 1 -> listener.setAllPorts(true);
            case 2 -> listener.setPort(440).setPortLast(450);
            case 3 -> listener.setPort(443).setMemberPort(8443);
            case 4, 5 -> listener.setPort(443).setMemberPort(443);
            default -> listener.setPort(443);
        }
        if (listener.getProtocol() == Protocol.PROTOCOL_UDP && dice.percent(50)) {
            listener.setAffinity(Affinity.AFFINITY_REMEMBERED);
        }
        EmptyPolicy policy = any(EmptyPolicy.values());
        return listener.setWhenEmpty(policy).setFallbackPool(fallback(policy)).build();
    }

    String fallback(EmptyPolicy policy) {
        if (policy != EmptyPolicy.EMPTY_POLICY_FALLBACK_POOL) {
            return "";
        }
        return dice.percent(30) ? SimTopology.POOL : dice.pick(POOLS);
    }
}
