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

    /** Returns the intent of node 1, 2 or 3 of {@code kernel/shared_link.py}, where the first one owns the VIP. */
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

    /** Returns the intent of the first node on the shared link, with one member and one UDP listener. */
    static SwitchIntent withOneMember() {
        SwitchIntent intent = onSharedLink(1);
        return intent.with(intent.listeners().subList(0, 2), List.of(pool(Forwarding.SOURCE_NAT, 1)));
    }

    /** Returns a node's source address. */
    public static IpAddress source(int node) {
        return IpAddress.parse("10.20.0.25" + node);
    }

    private static MacAddress mac(int node) {
        return MacAddress.parse("02:00:00:00:14:0" + node);
    }

    private static ServedPool pool(Forwarding mode, int size) {
        int port = mode == Forwarding.DIRECT ? VIP_PORT : MEMBER_PORT;
        List<ServedMember> members = IntStream.rangeClosed(1, size)
                .mapToObj(id -> new ServedMember(
                        id,
                        IpAddress.parse("10.20.0." + id),
                        port,
                        SEGMENT,
                        Optional.of(MacAddress.parse("02:00:00:00:be:0" + id))))
                .toList();
        List<TableMember> shares = members.stream()
                .map(member -> TableMember.full(member.id(), new MemberKey(member.address(), port), 1))
                .toList();
        SlotTable table = SlotTable.build(PoolDefinition.of(HashAlgoVersion.V2, POOL, SLOTS, shares));
        return TestIntents.pool(POOL, 1, table.digest(), table, members)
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
