package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PrefixSet;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.connection.PeerTunnel;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.pipeline.intent.ClientRatePorts;
import io.quorumlb.ovs.pipeline.intent.ClientRoute;
import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.intent.NodePorts;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SegmentVip;
import io.quorumlb.ovs.pipeline.intent.SourceFilters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.intent.Tunnels;
import io.quorumlb.ovs.pipeline.intent.VipProbes;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Generates intents that combine all features, within the rules of a valid configuration. Addresses and ports come from
 * small sets, so that features meet on the same packets.
 *
 * <p>Network N is 10.N.0.0/24 and fd00:N::/64, on OpenFlow port 10 N. Network 1 is the uplink, and the others are
 * segments; the uplink may be a segment too.
 */
final class RandomIntents {
    private static final int UPLINK = 1;
    private static final int ROUTED_VIPS = 99;
    private static final int SLOTS = 256;
    private static final List<IpFamily> FAMILIES = List.of(IpFamily.values());
    private static final List<Integer> PEERS = List.of(2, 3);

    private final SplittableRandom random;
    private final SortedMap<Integer, Port> ports = new TreeMap<>();
    private final List<Integer> segments;
    private final List<ServedPool> pools = new ArrayList<>();
    private final List<ServedListener> listeners = new ArrayList<>();

    private RandomIntents(int seed) {
        random = new SplittableRandom(seed);
        segments = pick(List.of(List.of(1), List.of(2), List.of(1, 2), List.of(2, 3)));
        ports.put(UPLINK, port(UPLINK));
        segments.forEach(network -> ports.computeIfAbsent(network, this::port));
    }

    /** Returns the intent of a seed. */
    static SwitchIntent of(int seed) {
        return new RandomIntents(seed).intent();
    }

    private SwitchIntent intent() {
        List<IpFamily> families = oneIn(3) ? FAMILIES : List.of(pick(FAMILIES));
        IntStream.rangeClosed(1, random.nextInt(1, 5)).forEach(id -> pools.add(pool(id, pick(families))));
        IntStream.rangeClosed(1, random.nextInt(1, 9))
                .mapToObj(this::listener)
                .filter(this::isValid)
                .forEach(listeners::add);
        SortedMap<String, SegmentPort> attached = new TreeMap<>();
        segments.forEach(network -> attached.put(name(network), segment(network)));
        return new SwitchIntent(
                portOf(UPLINK),
                byFamily(some(FAMILIES), _ -> mac(UPLINK, 1)),
                attached,
                listeners,
                pools,
                new TreeMap<>(),
                hosts(UPLINK, List.of(1)),
                pick(List.of(SlotFunction.values())),
                pick(List.of(DatapathType.values())),
                oneIn(2) ? new ConntrackZones.Unconfigured() : new ConntrackZones.Range(40_000, 59_999),
                filters(),
                some(listeners.stream().map(ServedListener::id).toList()),
                probes(),
                tunnels(),
                Optional.of(replication()),
                new Links(
                        oneIn(4) ? List.of(port(4)) : List.of(),
                        routes(),
                        listeners.size() % 4 == 0 ? Optional.empty() : Optional.of(new ClientRatePorts(71, 72)),
                        listeners.size() % 5 == 0 ? Optional.empty() : Optional.of(73),
                        new NodePorts(
                                pools.stream()
                                        .flatMap(pool -> pool.members().stream().limit(1))
                                        .map(ServedMember::address)
                                        .toList(),
                                List.of(80, 7401))));
    }

    private Port port(int network) {
        return new Port(
                10 * network,
                oneIn(2) ? OptionalInt.empty() : OptionalInt.of(10 * network + 1),
                mac(network, 11),
                hosts(network, List.of(11)));
    }

    private SegmentPort segment(int network) {
        SortedSet<IpAddress> sources = hosts(network, oneIn(3) ? List.of(201, 211) : List.of(201));
        SortedSet<IpAddress> peerSources = hosts(network, List.of(202, 203));
        SortedSet<IpAddress> gateways = some(peerSources);
        gateways.addAll(oneIn(4) ? List.of() : sources);
        SortedMap<IpAddress, MacAddress> relayed = new TreeMap<>();
        some(peerSources).forEach(source -> relayed.put(source, mac(network, 12)));
        SortedMap<IpAddress, SegmentVip> vips = new TreeMap<>();
        listeners.stream()
                .map(ServedListener::vip)
                .filter(vip -> prefix(vip.family(), network).contains(vip))
                .forEach(vip -> vips.put(vip, new SegmentVip(oneIn(2), random.nextInt(1, 9))));
        return new SegmentPort(
                portOf(network),
                gateways,
                sources,
                peerSources,
                relayed,
                vips,
                some(vips.keySet()),
                new TreeSet<>(
                        PEERS.stream().map(peer -> mac(network, 10 + peer)).toList()),
                byFamily(some(FAMILIES), _ -> mac(network, 1)),
                byFamily(FAMILIES, family -> prefix(family, network)),
                isRouted(network));
    }

    private ServedPool pool(int id, IpFamily family) {
        Forwarding mode = pick(List.of(Forwarding.values()));
        List<ServedMember> members = new ArrayList<>();
        for (int number = random.nextInt(1, 4); number > 0; number--) {
            int network = pick(segments);
            // Replies must identify the pool of a nat member. The other modes may share their servers.
            int host = mode == Forwarding.NAT ? 20 + 10 * id + number : 20 + number;
            members.addFirst(new ServedMember(
                    10 * id + number,
                    address(family, network, host),
                    pick(List.of(80, 8080)),
                    name(network),
                    oneIn(6) ? Optional.empty() : Optional.of(mac(network, host))));
        }
        List<Integer> ids = members.stream().map(ServedMember::id).toList();
        SlotTable all = table(id, oneIn(4) ? 2 * SLOTS : SLOTS, members, ids);
        SortedSet<Integer> eligible = some(ids);
        SlotTable table = table(id, SLOTS, members, eligible);
        boolean handover = oneIn(2);
        var tracking = new PoolTracking(
                handover ? random.nextInt(1, 4) : 0,
                handover ? Optional.of(all) : Optional.empty(),
                some(handover ? List.of(0, 1, 2) : List.<Integer>of()),
                some(ids),
                some(ids),
                List.of(),
                oneIn(3) ? Optional.of(new ClientAffinity(Duration.ofMinutes(5), some(ids))) : Optional.empty(),
                handover && id % 2 == 1 ? Optional.of(all) : Optional.empty());
        return new ServedPool(
                id,
                1,
                table.digest(),
                table,
                members,
                oneIn(2) ? Optional.of(table(id, SLOTS, members, ids)) : Optional.empty(),
                eligible.isEmpty() ? PoolStatus.EMPTY : PoolStatus.SERVING,
                mode,
                tracking,
                mode == Forwarding.SOURCE_NAT && id % 2 == 1,
                oneIn(3) ? 1 : 3);
    }

    private static SlotTable table(int pool, int slots, List<ServedMember> members, Collection<Integer> eligible) {
        return SlotTable.build(PoolDefinition.of(
                HashAlgoVersion.V2,
                pool,
                slots,
                members.stream()
                        .map(member -> TableMember.full(member.id(), new MemberKey(member.address(), member.port()), 10)
                                .withEffective(eligible.contains(member.id()) ? 10 : 0))
                        .toList()));
    }

    private ServedListener listener(int id) {
        ServedPool pool = pick(pools);
        IpFamily family = familyOf(pool);
        // Source NAT combines only with itself, and with a tunnel as its fallback.
        boolean sourceNat = pool.forwarding() == Forwarding.SOURCE_NAT;
        List<ServedPool> related = pools.stream()
                .filter(other ->
                        familyOf(other) == family && (other.forwarding() == Forwarding.SOURCE_NAT) == sourceNat)
                .toList();
        Optional<Integer> fallback = Optional.of(pick(pools))
                .filter(other -> other.id() != pool.id() && familyOf(other) == family)
                .filter(other -> related.contains(other) || other.forwarding() == Forwarding.TUNNEL)
                .map(ServedPool::id);
        Protocol protocol = pick(List.of(Protocol.values()));
        Traffic traffic = switch (random.nextInt(sourceNat ? 7 : 8)) {
            case 0, 1, 2 -> Traffic.port(protocol, pick(List.of(80, 443, 8080)));
            case 3 -> Traffic.range(protocol, 8000, 8999);
            case 4 -> Traffic.range(protocol, 8064, 8100);
            case 5 -> Traffic.range(protocol, 9000, 9003);
            case 6 -> new Traffic.AllPorts(protocol);
            default -> new Traffic.Everything();
        };
        int previous = pick(related).id();
        var handover = new ListenerHandover(
                previous,
                oneIn(2),
                pick(List.of(HashFields.values())),
                pick(List.of(SlotFunction.values())),
                new TreeSet<>(List.of(previous, pool.id())),
                oneIn(2));
        return new ServedListener(
                id,
                pool.id(),
                address(family, oneIn(2) ? ROUTED_VIPS : pick(segments), random.nextInt(100, 102)),
                traffic,
                pick(List.of(HashFields.values())),
                fallback.isPresent()
                        ? new EmptyPolicy.FallbackPool("fallback")
                        : pick(List.of(new EmptyPolicy.Drop(), new EmptyPolicy.Reject(), new EmptyPolicy.FailOpen())),
                fallback,
                protocol == Protocol.UDP && oneIn(2),
                oneIn(3) ? 100 : 0,
                id % 3 == 0 ? 10 : 0,
                pool.forwarding(),
                oneIn(3) ? Optional.of(handover) : Optional.empty(),
                List.of());
    }

    /** A listener's traffic is unique on its VIP, and its replies from a nat member equal another's or are disjoint. */
    private boolean isValid(ServedListener candidate) {
        Traffic one = candidate.traffic();
        for (ServedListener listener : listeners) {
            Traffic other = listener.traffic();
            boolean ambiguousReplies = pools.stream()
                    .filter(pool -> pool.forwarding() == Forwarding.NAT
                            && candidate.reaches(pool.id())
                            && listener.reaches(pool.id()))
                    .flatMap(pool -> pool.members().stream().map(ServedMember::port))
                    .anyMatch(port -> one.sharesProtocol(other)
                            && one.repliesFrom(port).overlaps(other.repliesFrom(port))
                            && !one.sharesMemberPorts(other, port));
            if (ambiguousReplies || (listener.vip().equals(candidate.vip()) && one.equals(other))) {
                return false;
            }
        }
        return true;
    }

    private SourceFilters filters() {
        SortedMap<Integer, SourceFilters.Filter> filters = new TreeMap<>();
        listeners.stream()
                .filter(_ -> oneIn(3))
                .forEach(listener -> filters.put(
                        listener.id(),
                        pick(List.of(
                                new SourceFilters.Filter(Optional.of(1), Optional.empty()),
                                new SourceFilters.Filter(Optional.empty(), Optional.of(2)),
                                new SourceFilters.Filter(Optional.of(1), Optional.of(2))))));
        return new SourceFilters(
                filters,
                new TreeMap<>(Map.of(
                        1, PrefixSet.parse(List.of("10.0.0.0/8", "10.1.0.0/16", "::/0")),
                        2, PrefixSet.parse(List.of("10.1.2.3", "fd00:9::/32")))));
    }

    private Optional<VipProbes> probes() {
        SortedSet<VipProbes.Path> paths = new TreeSet<>();
        for (ServedPool pool : poolsIn(Forwarding.DIRECT)) {
            for (ServedMember member : pool.members()) {
                member.mac()
                        .ifPresent(mac -> vipsOf(pool)
                                .forEach(vip -> paths.add(new VipProbes.Path(
                                        member.segment(), mac, vip, address(vip.family(), networkOf(member), 201)))));
            }
        }
        SortedMap<IpAddress, MacAddress> peerGateways = new TreeMap<>();
        segments.forEach(network -> PEERS.forEach(peer -> hosts(network, List.of(200 + peer))
                .forEach(gateway -> peerGateways.put(gateway, mac(network, 10 + peer)))));
        return paths.isEmpty()
                ? Optional.empty()
                : Optional.of(new VipProbes(DirectFixture.PROBE_PORT, paths, peerGateways));
    }

    private Optional<Tunnels> tunnels() {
        SortedMap<Integer, Tunnels.Endpoint> endpoints = new TreeMap<>();
        List<Tunnels.Probe> probes = new ArrayList<>();
        for (ServedPool pool : poolsIn(Forwarding.TUNNEL)) {
            Tunnel tunnel = Tunnel.withDefaults(pick(List.of(TunnelType.values())), pool.id(), 1500);
            for (ServedMember member : pool.members()) {
                int network = networkOf(member);
                member.mac().filter(_ -> !oneIn(6)).ifPresent(mac -> {
                    endpoints.put(
                            member.id(),
                            new Tunnels.Endpoint(
                                    tunnel,
                                    portOf(network),
                                    address(IpFamily.IPV4, network, 201),
                                    address(IpFamily.IPV4, network, member.id()),
                                    mac));
                    vipsOf(pool)
                            .forEach(vip -> probes.add(
                                    new Tunnels.Probe(member.id(), vip, address(vip.family(), network, 201))));
                });
            }
        }
        SortedMap<IpAddress, Tunnels.Senders> accepted = new TreeMap<>();
        SortedMap<Integer, Integer> fallbacks = new TreeMap<>();
        List<InterfacePrefix> senders = prefixes("10.0.0.0/8", "10.7.0.0/16", "10.7.0.9/32");
        listeners.stream().filter(_ -> oneIn(5)).forEach(listener -> {
            accepted.put(listener.vip(), new Tunnels.Senders(pick(List.of(TunnelType.values())), some(senders)));
            listener.fallback().ifPresent(pool -> fallbacks.put(listener.id(), pool));
        });
        return poolsIn(Forwarding.TUNNEL).isEmpty() && accepted.isEmpty()
                ? Optional.empty()
                : Optional.of(new Tunnels(
                        DirectFixture.PROBE_PORT,
                        new TreeMap<>(Map.of(TunnelType.VXLAN, 50, TunnelType.GRE, 51)),
                        endpoints,
                        probes,
                        accepted,
                        fallbacks));
    }

    private Replication replication() {
        List<Replication.Peer> peers = some(PEERS).stream()
                .flatMap(peer -> segments.stream()
                        .map(network -> new Replication.Peer(
                                portOf(network).number(),
                                mac(network, 11),
                                mac(network, 10 + peer),
                                tunnelTo(network, peer))))
                .toList();
        return new Replication(TrackingFixture.TAG, peers, peers, oneIn(4), oneIn(4));
    }

    private boolean isRouted(int network) {
        return network == UPLINK && listeners.size() % 3 == 0;
    }

    private Optional<PeerTunnel> tunnelTo(int network, int peer) {
        IpAddress standIn = ProbeNetwork.Block.PEERS.standIn(IpFamily.IPV4, peer);
        IpAddress remote = address(IpFamily.IPV4, 20 + peer, 11);
        return Optional.of(new PeerTunnel(50, 7, address(IpFamily.IPV4, network, 11), remote, standIn, standIn))
                .filter(_ -> isRouted(network));
    }

    private List<ClientRoute> routes() {
        List<InterfacePrefix> clients = prefixes(
                "10.0.0.0/8", "10.8.0.0/16", "10.8.1.0/24", "10.9.0.0/16", "fd00::/16", "fd00:8::/32", "fd00:8::5/128");
        List<ClientRoute> routes = new ArrayList<>();
        ports.forEach((network, port) -> some(clients)
                .forEach(prefix -> routes.add(new ClientRoute(
                        port.number(),
                        prefix,
                        oneIn(4) ? Optional.empty() : Optional.of(mac(network, random.nextInt(2, 6)))))));
        return routes;
    }

    private List<ServedPool> poolsIn(Forwarding mode) {
        return pools.stream().filter(pool -> pool.forwarding() == mode).toList();
    }

    private List<IpAddress> vipsOf(ServedPool pool) {
        return listeners.stream()
                .filter(listener -> listener.reaches(pool.id()))
                .map(ServedListener::vip)
                .distinct()
                .toList();
    }

    private Port portOf(int network) {
        return Optional.ofNullable(ports.get(network)).orElseThrow();
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private <T extends Comparable<? super T>> SortedSet<T> some(Collection<T> all) {
        return new TreeSet<>(all.stream().filter(_ -> oneIn(2)).toList());
    }

    private static IpFamily familyOf(ServedPool pool) {
        return pool.members().getFirst().address().family();
    }

    private static String name(int network) {
        return Integer.toString(network);
    }

    private static int networkOf(ServedMember member) {
        return Integer.parseInt(member.segment());
    }

    private static IpAddress address(IpFamily family, int network, int host) {
        return FlatFixture.address(family, network, host);
    }

    private static SortedSet<IpAddress> hosts(int network, List<Integer> hosts) {
        return new TreeSet<>(FAMILIES.stream()
                .flatMap(family -> hosts.stream().map(host -> address(family, network, host)))
                .toList());
    }

    private static InterfacePrefix prefix(IpFamily family, int network) {
        return new InterfacePrefix(address(family, network, 0), family == IpFamily.IPV4 ? 24 : 64);
    }

    private static List<InterfacePrefix> prefixes(String... texts) {
        return List.of(texts).stream().map(InterfacePrefix::parse).toList();
    }

    private static MacAddress mac(int network, int host) {
        return FlatFixture.mac(256 * network + host);
    }

    private static <T> SortedMap<IpFamily, T> byFamily(Collection<IpFamily> families, Function<IpFamily, T> value) {
        SortedMap<IpFamily, T> values = new TreeMap<>();
        families.forEach(family -> values.put(family, value.apply(family)));
        return values;
    }
}
