package io.quorumlb.verify.bench;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SegmentVip;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The intent of one of three nodes on the network of {@code kernel/network.py}: one TCP listener and four members. */
public final class KernelBenchIntent {
    /** The VIP on the shared link. */
    public static final IpAddress SHARED_VIP = IpAddress.parse("10.20.0.100");

    /** The VIP of a {@code direct} pool on that link. */
    public static final IpAddress DIRECT_VIP = IpAddress.parse("10.20.0.101");

    /** The VIP of a proxy on the first node. */
    public static final IpAddress PROXY_VIP = IpAddress.parse("10.20.0.102");

    private static final int POOL = 1;
    private static final int SLOTS = 1024;
    private static final int MEMBERS = 4;
    private static final int VIP_PORT = 80;
    private static final int MEMBER_PORT = 8080;
    private static final String SEGMENT = "segment";

    private KernelBenchIntent() {}

    /** Returns the intent outside a handover. */
    public static SwitchIntent of(Forwarding mode) {
        var uplink = new Port(1, 2, MacAddress.parse("02:00:00:00:0a:01"), addresses("10.10.0.11"));
        var port = new Port(3, 4, MacAddress.parse("02:00:00:00:14:01"), addresses("10.20.0.11"));
        List<MacAddress> peers = List.of(MacAddress.parse("02:00:00:00:14:02"), MacAddress.parse("02:00:00:00:14:03"));
        SegmentPort segment = new SegmentPort(port, addresses("10.20.0.251"))
                .withSources(addresses("10.20.0.251"))
                .withPeerSources(addresses("10.20.0.252", "10.20.0.253"))
                .withPeers(new TreeSet<>(peers))
                .withPrefixes(ipv4(new InterfacePrefix(IpAddress.parse("10.20.0.0"), 24)));
        List<Replication.Peer> paths = peers.stream()
                .map(peer -> new Replication.Peer(port.number(), port.mac(), peer))
                .toList();
        ServedListener listener =
                TestIntents.listener(1, POOL, IpAddress.parse("10.99.0.10"), Traffic.port(Protocol.TCP, VIP_PORT));
        return TestIntents.intent(
                        uplink,
                        ipv4(MacAddress.parse("02:00:00:00:aa:01")),
                        new TreeMap<>(Map.of(SEGMENT, segment)),
                        List.of(listener.with(mode)),
                        List.of(pool(mode, MEMBERS)),
                        addresses("10.10.0.1"),
                        DatapathType.SYSTEM)
                .with(new Replication(TrackingFixture.TAG, paths, paths, false));
    }

    /** Returns the intent of node 1, 2 or 3 of {@code kernel/balancers.py}, where the first one owns the VIP. */
    public static SwitchIntent onSharedLink(int node) {
        SwitchIntent dedicated = of(Forwarding.SOURCE_NAT).withSlotFunction(SlotFunction.PACKET_MARK);
        var port = new Port(3, OptionalInt.empty(), mac(node), addresses("10.20.0.1" + node));
        List<Integer> others = Stream.of(1, 2, 3).filter(other -> other != node).toList();
        SegmentPort segment = Objects.requireNonNull(dedicated.segments().get(SEGMENT))
                .withPort(port)
                .withGateways(new TreeSet<>(List.of(source(node))))
                .withSources(new TreeSet<>(List.of(source(node))))
                .withPeerSources(new TreeSet<>(
                        others.stream().map(KernelBenchIntent::source).toList()))
                .withPeers(new TreeSet<>(
                        others.stream().map(KernelBenchIntent::mac).toList()))
                .withRouter(dedicated.nextHops())
                .withVips(new TreeMap<>(Map.of(SHARED_VIP, new SegmentVip(node == 1, 1))));
        List<Replication.Peer> paths = others.stream()
                .map(other -> new Replication.Peer(port.number(), port.mac(), mac(other)))
                .toList();
        return dedicated
                .withUplink(port)
                .withSegments(new TreeMap<>(Map.of(SEGMENT, segment)))
                .withListeners(Stream.of(
                                TestIntents.listener(1, POOL, SHARED_VIP, Traffic.port(Protocol.TCP, VIP_PORT)),
                                TestIntents.listener(2, POOL, SHARED_VIP, Traffic.port(Protocol.UDP, 53)),
                                TestIntents.listener(3, POOL, SHARED_VIP, Traffic.port(Protocol.UDP, 443)))
                        .map(listener -> listener.with(Forwarding.SOURCE_NAT))
                        .toList())
                .withRouters(addresses("10.20.0.254"))
                .with(new Replication(TrackingFixture.TAG, paths, paths, false));
    }

    /** Adds the services of the other two VIPs to {@link #onSharedLink}. */
    public static SwitchIntent withDirectPools(int node) {
        SwitchIntent intent = onSharedLink(node);
        SortedMap<IpAddress, SegmentVip> vips = new TreeMap<>();
        Stream.of(SHARED_VIP, DIRECT_VIP, PROXY_VIP).forEach(vip -> vips.put(vip, new SegmentVip(node == 1, 1)));
        List<ServedListener> listeners = new ArrayList<>(intent.listeners());
        listeners.add(TestIntents.listener(4, 2, DIRECT_VIP, Traffic.port(Protocol.TCP, MEMBER_PORT))
                .with(Forwarding.DIRECT));
        listeners.add(TestIntents.listener(5, 3, PROXY_VIP, Traffic.port(Protocol.TCP, VIP_PORT))
                .with(Forwarding.DIRECT));
        var proxy = new ServedMember(21, IpAddress.parse("10.20.0.11"), VIP_PORT, SEGMENT, Optional.of(mac(1)));
        return intent.withSegments(new TreeMap<>(Map.of(
                        SEGMENT,
                        Objects.requireNonNull(intent.segments().get(SEGMENT)).withVips(vips))))
                .with(
                        listeners,
                        List.of(
                                pool(Forwarding.SOURCE_NAT, MEMBERS),
                                pool(2, Forwarding.DIRECT, members(10, MEMBERS, MEMBER_PORT)),
                                pool(3, Forwarding.DIRECT, List.of(proxy))));
    }

    /** Returns the intent of the first node on the shared link, with one member and one UDP listener. */
    static SwitchIntent withOneMember() {
        SwitchIntent intent = onSharedLink(1);
        return intent.with(intent.listeners().subList(0, 2), List.of(pool(Forwarding.SOURCE_NAT, 1)));
    }

    /** Returns a node's source address. */
    public static IpAddress source(int node) {
        return IpAddress.parse("10.20.0.25" + node);
    }

    /** Returns the MAC address of a node on the shared link. */
    public static MacAddress mac(int node) {
        return MacAddress.parse("02:00:00:00:14:0" + node);
    }

    private static ServedPool pool(Forwarding mode, int size) {
        return pool(POOL, mode, members(0, size, mode == Forwarding.DIRECT ? VIP_PORT : MEMBER_PORT));
    }

    private static List<ServedMember> members(int idOffset, int size, int port) {
        return IntStream.rangeClosed(1, size)
                .mapToObj(id -> new ServedMember(
                        idOffset + id,
                        IpAddress.parse("10.20.0." + id),
                        port,
                        SEGMENT,
                        Optional.of(MacAddress.parse("02:00:00:00:be:0" + id))))
                .toList();
    }

    private static ServedPool pool(int id, Forwarding mode, List<ServedMember> members) {
        List<TableMember> shares = members.stream()
                .map(member -> TableMember.full(member.id(), new MemberKey(member.address(), member.port()), 1))
                .toList();
        SlotTable table = SlotTable.build(PoolDefinition.of(HashAlgoVersion.V2, id, SLOTS, shares));
        return TestIntents.pool(id, 1, table.digest(), table, members)
                .with(mode)
                .with(PoolTracking.IDLE);
    }

    private static SortedSet<IpAddress> addresses(String... texts) {
        return new TreeSet<>(Stream.of(texts).map(IpAddress::parse).toList());
    }

    private static <T> SortedMap<IpFamily, T> ipv4(T value) {
        return new TreeMap<>(Map.of(IpFamily.IPV4, value));
    }
}
