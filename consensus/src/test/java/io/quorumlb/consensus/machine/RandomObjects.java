package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.LoadBalancer.State;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Overflow;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.PoolGuards.Flapping;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.model.Segment.Network;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.MonitorCheck.Silence;
import io.quorumlb.consensus.monitor.ProbeAddress;
import io.quorumlb.consensus.monitor.ProbeBytes;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.ConnectAttempts;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** Seeded configuration objects. They use few names and addresses, so about half of them collide with existing ones. */
final class RandomObjects {
    /** How many names there are of each kind of object. */
    static final int NAMES = 4;

    private final SplittableRandom random;
    private final SplittableRandom labelling;
    private final SplittableRandom modes;

    /**
     * Draws from three sources.
     *
     * @param random for what the first release had
     * @param labelling for all later fields: what a seed draws from the first stays as it was
     * @param modes for forwarding modes and the fields that came with them
     */
    RandomObjects(SplittableRandom random, SplittableRandom labelling, SplittableRandom modes) {
        this.random = random;
        this.labelling = labelling;
        this.modes = modes;
    }

    boolean rarely() {
        return random.nextInt(4) == 0;
    }

    <T> T pick(T[] values) {
        return pick(random, values);
    }

    static <T> T pick(SplittableRandom random, T[] values) {
        return List.of(values).get(random.nextInt(values.length));
    }

    String name(String kind) {
        int number = random.nextInt(NAMES);
        return number == NAMES - 1 ? "%s_%d.Example".formatted(kind, number) : kind + number;
    }

    String owner() {
        return "b" + labelling.nextInt(NAMES);
    }

    /** Draws from the second source: the histories of a seed stay what they were in all else. */
    private String poolName() {
        int number = labelling.nextInt(NAMES);
        return number == NAMES - 1 ? "p_%d.Example".formatted(number) : "p" + number;
    }

    Segment segment() {
        int third = random.nextInt(NAMES);
        List<Network> networks = new ArrayList<>();
        if (!rarely()) {
            networks.add(network(third, IpFamily.IPV4));
        }
        if (networks.isEmpty() || random.nextBoolean()) {
            networks.add(network(third, IpFamily.IPV6));
        }
        boolean routed = third == NAMES - 1
                && networks.stream()
                        .allMatch(network ->
                                network.router().isEmpty() && network.gateways().size() == 3);
        return new Segment(0, name("s"), networks, routed, meta());
    }

    private Network network(int third, IpFamily family) {
        var gateways = new TreeMap<NodeId, IpAddress>();
        for (String node : List.of("n1", "n2", "n3")) {
            if (random.nextBoolean()) {
                gateways.put(new NodeId(node), address(family, third, 251 + gateways.size()));
            }
        }
        String prefix = family == IpFamily.IPV4 ? "10.20.%d.0/24" : "fd00:20:%d::/64";
        var sources = new TreeMap<NodeId, SortedSet<IpAddress>>();
        for (NodeId node : gateways.keySet()) {
            if (modes.nextInt(8) == 0) {
                sources.put(node, new TreeSet<>(List.of(address(family, third, 241 + sources.size()))));
            }
        }
        Optional<IpAddress> router =
                modes.nextInt(4) == 0 ? Optional.of(address(family, third, 254)) : Optional.empty();
        return new Network(IpPrefix.parse(prefix.formatted(third)), gateways, router, sources);
    }

    Pool pool() {
        Duration interval = Duration.ofMillis(random.nextInt(100, 10_000));
        Forwarding forwarding = modes.nextBoolean() ? Forwarding.NAT : pick(modes, Forwarding.values());
        ProbeAddress probed = forwarding == Forwarding.NAT ? ProbeAddress.DEFAULT : pick(modes, ProbeAddress.values());
        Pool pool = Pool.withDefaults(
                        0,
                        name("p"),
                        random.nextBoolean() ? HashAlgoVersion.V1 : HashAlgoVersion.V2,
                        SlotTable.SLOTS_MIN << random.nextInt(3),
                        RandomChecks.varied(new HealthMonitor(
                                check(),
                                rarely() ? OptionalInt.of(random.nextInt(1, 65_536)) : OptionalInt.empty(),
                                interval,
                                Duration.ofMillis(random.nextLong(10, interval.toMillis() + 1)),
                                random.nextInt(1, 5),
                                random.nextInt(1, 5),
                                Duration.ofMillis(random.nextLong(10, interval.toMillis() + 1)),
                                probed)))
                .with()
                .forwarding(forwarding)
                .tunnel(
                        forwarding.returnsDirectly()
                                ? new Tunnel(
                                        forwarding == Forwarding.TUNNEL ? TunnelType.VXLAN : TunnelType.GRE,
                                        1 + (int) (interval.toMillis() % 997),
                                        forwarding == Forwarding.TUNNEL ? 1400 : 9000)
                                : Tunnel.DEFAULT)
                .balance(
                        forwarding == Forwarding.SOURCE_NAT && interval.toMillis() % 2 == 0
                                ? BalanceMethod.LEAST_CONNECTIONS
                                : BalanceMethod.HASH)
                .memberMaxConnections(forwarding == Forwarding.SOURCE_NAT ? (int) (interval.toMillis() % 3) * 500 : 0)
                .logConnections(forwarding == Forwarding.SOURCE_NAT && interval.toMillis() % 5 == 0)
                .hostTimeout(
                        forwarding == Forwarding.SOURCE_NAT && interval.toMillis() % 3 == 0
                                ? Optional.of(Duration.ofSeconds(interval.toMillis() % 2 == 0 ? 30 : 2))
                                : Optional.empty())
                .pathChecks(forwarding != Forwarding.SOURCE_NAT || interval.toMillis() % 4 != 0)
                .connectAttempts(
                        forwarding == Forwarding.SOURCE_NAT && interval.toMillis() % 7 < 3
                                ? 1 + (int) (interval.toMillis() % ConnectAttempts.MAX)
                                : ConnectAttempts.DEFAULT)
                .onFailure(forwarding == Forwarding.DIRECT ? OnFailure.DRAIN : OnFailure.RESET)
                .tcpIdleTimeout(
                        forwarding == Forwarding.NAT
                                ? PoolTimeout.TCP_IDLE_DEFAULT
                                : Duration.ofSeconds(10 + interval.toSeconds()))
                .udpIdleTimeout(
                        forwarding == Forwarding.NAT
                                ? PoolTimeout.UDP_IDLE_DEFAULT
                                : Duration.ofSeconds(20 + interval.toSeconds()))
                .affinityTimeout(
                        forwarding == Forwarding.DIRECT
                                ? Optional.of(Duration.ofSeconds(1 + interval.toSeconds()))
                                : Optional.empty())
                .guards(guards())
                .minEligible(random.nextInt(1, 4))
                .expectedHealthy(forwarding == Forwarding.DIRECT ? (int) (interval.toMillis() % 4) : 0)
                .follow(labelling.nextInt(4) == 0 ? Optional.of(followed()) : Optional.empty())
                .meta(meta())
                .build();
        if (forwarding == Forwarding.SOURCE_NAT && interval.toMillis() % 2 == 1) {
            pool = pool.with()
                    .singlePrimary(true)
                    .healthyStandbys(interval.toMillis() % 4 == 1)
                    .lease(Duration.ofSeconds(2 + interval.toMillis() % 3))
                    .memberMaxConnections(0)
                    .minEligible(1)
                    .guards(PoolGuards.DEFAULT)
                    .build();
        }
        // Such a pool needs feature level 2 anyway, so the other commands of a seed stay the same.
        return forwarding == Forwarding.NAT || pool.follow().isPresent()
                ? pool
                : pool.withDns(dns(new SplittableRandom(interval.toMillis())));
    }

    private static Optional<DnsSource> dns(SplittableRandom random) {
        return Optional.of(new DnsSource(
                        "web%d.test".formatted(random.nextInt(NAMES)),
                        random.nextInt(2) * 8080,
                        pick(random, IpFamily.values()),
                        List.of(new MemberKey(IpAddress.parse("127.0.0.1"), random.nextInt(5300, 5303))),
                        Optional.of("s" + random.nextInt(NAMES - 1)).filter(_ -> random.nextInt(4) == 0),
                        Duration.ofSeconds(random.nextInt(1, 10)),
                        Duration.ofSeconds(random.nextInt(10, 100)),
                        Duration.ofSeconds(random.nextInt(1, 100)),
                        Duration.ofSeconds(random.nextInt(1, 1000))))
                .filter(_ -> random.nextBoolean());
    }

    FollowedPool followed() {
        return new FollowedPool(poolName(), labelling.nextInt(8443, 8446));
    }

    private MonitorCheck check() {
        ProbeBytes bytes = ProbeBytes.of(new byte[] {(byte) random.nextInt(), 0, -1});
        return switch (random.nextInt(8)) {
            case 0, 1 -> TestObjects.http("/health");
            case 2 -> new MonitorCheck.Tcp();
            case 3 -> new MonitorCheck.Udp(bytes, rarely() ? ProbeBytes.NONE : bytes, Silence.FAILURE);
            case 4 -> new MonitorCheck.Udp(bytes, ProbeBytes.NONE, Silence.WEAKLY_UP);
            default -> RandomChecks.next(random);
        };
    }

    PoolGuards guards() {
        int limit = random.nextInt(2, 10_000);
        return new PoolGuards(
                random.nextInt(1, 101),
                random.nextInt(1, 101),
                random.nextInt(101),
                new Flapping(limit, random.nextInt(limit), Duration.ofMillis(random.nextInt(1_000, 100_000))),
                Duration.ofMillis(random.nextInt(60_001)),
                Duration.ofMillis(random.nextInt(60_001)));
    }

    Optional<MacAddress> mac() {
        return random.nextBoolean()
                ? Optional.empty()
                : Optional.of(new MacAddress(0x0200_0000_0000L + random.nextInt(3)));
    }

    Member member() {
        IpAddress address = address(family(), random.nextInt(NAMES), random.nextInt(1, 4));
        MemberKey key = new MemberKey(address, rarely() ? 8081 : 8080);
        var member = new Member(0, 0, 0, name("m"), key, random.nextInt(TableMember.WEIGHT_MAX + 1), AdminState.ENABLED)
                .withMeta(meta());
        return member.withPriority(member.weight() % 10 == 0 ? member.weight() : 0);
    }

    private Listener listener() {
        String vip = family() == IpFamily.IPV4 ? "192.0.2.%d" : "2001:db8::%d";
        IpAddress inside = address(family(), 0, 99);
        var listener = TestObjects.listener(
                        0,
                        name("l"),
                        rarely() ? inside : IpAddress.parse(vip.formatted(random.nextInt(1, 4))),
                        traffic(),
                        0)
                .withConnectionRate(modes.nextInt(6) == 0 ? modes.nextInt(1, 10_000) : 0)
                .withClientConnectionRate(modes.nextInt(6) == 0 ? modes.nextInt(1, 100) : 0)
                .withHash(pick(labelling, HashFields.values()))
                .withWhenEmpty(rarely() ? policy() : new EmptyPolicy.Drop())
                .withLoadBalancer(labelling.nextInt(3) == 0 ? Optional.of(owner()) : Optional.empty())
                .withMeta(meta());
        // Most others may not have it.
        boolean fits = listener.traffic().transport().equals(Optional.of(Protocol.UDP)) || labelling.nextInt(20) == 0;
        return fits ? listener.withAffinity(pick(labelling, Affinity.values())) : listener;
    }

    /** Returns a listener that may stand on a VIP of a load balancer that exists: by chance it hardly ever fits one. */
    Listener listener(ClusterState state) {
        Listener listener = listener();
        List<LoadBalancer> owners = List.copyOf(state.model().loadBalancers().values());
        if (owners.isEmpty() || labelling.nextInt(4) != 0) {
            return listener;
        }
        LoadBalancer owner = owners.get(labelling.nextInt(owners.size()));
        return TestObjects.listener(0, listener.name(), owner.vips().first(), listener.traffic(), 0)
                .withHash(listener.hash())
                .withWhenEmpty(listener.whenEmpty())
                .withLoadBalancer(Optional.of(owner.name()))
                .withMeta(listener.meta());
    }

    EmptyPolicy policy() {
        return switch (random.nextInt(5)) {
            case 0 -> new EmptyPolicy.FailOpen();
            case 1 -> new EmptyPolicy.Withdraw();
            case 2 -> new EmptyPolicy.FallbackPool(name("p"));
            case 3 -> new EmptyPolicy.Reject();
            default -> new EmptyPolicy.Drop();
        };
    }

    private Traffic traffic() {
        Protocol protocol = pick(Protocol.values());
        int first = random.nextInt(1, 100);
        return switch (random.nextInt(6)) {
            case 0 -> new Traffic.Everything();
            case 1 -> new Traffic.AllPorts(protocol);
            case 2 ->
                new Traffic.Ports(protocol, new PortRange(first, first + random.nextInt(50)), OptionalInt.empty());
            case 3 -> new Traffic.Ports(protocol, new PortRange(first, first), OptionalInt.of(8000 + first));
            default -> Traffic.port(protocol, 80);
        };
    }

    private static Overflow overflow(boolean only) {
        return new Overflow(
                new TreeSet<>(List.of(InterfacePrefix.parse(only ? "198.51.100.0/24" : "203.0.113.7/32"))),
                only ? TunnelType.GRE : TunnelType.VXLAN,
                only);
    }

    LoadBalancer loadBalancer() {
        var vips = new TreeSet<IpAddress>();
        vips.add(IpAddress.parse("192.0.2." + labelling.nextInt(1, 4)));
        if (labelling.nextBoolean()) {
            vips.add(IpAddress.parse("2001:db8::" + labelling.nextInt(1, 4)));
        }
        return new LoadBalancer(
                0,
                owner(),
                vips,
                labelling.nextBoolean() ? State.ENABLED : State.DISABLED,
                "words " + labelling.nextInt(3),
                vips.contains(IpAddress.parse("2001:db8::3"))
                        ? overflow(vips.contains(IpAddress.parse("192.0.2.1")))
                        : Overflow.NONE,
                meta());
    }

    Labels labels() {
        var labels = new TreeMap<String, String>();
        for (int i = labelling.nextInt(3); i > 0; i--) {
            labels.put("key" + labelling.nextInt(3), "value " + labelling.nextInt(3));
        }
        return new Labels(labels);
    }

    private ObjectMeta meta() {
        return new ObjectMeta(labels(), 0);
    }

    private IpFamily family() {
        return rarely() ? IpFamily.IPV6 : IpFamily.IPV4;
    }

    private static IpAddress address(IpFamily family, int third, int last) {
        return IpAddress.parse((family == IpFamily.IPV4 ? "10.20.%d.%d" : "fd00:20:%d::%d").formatted(third, last));
    }
}
