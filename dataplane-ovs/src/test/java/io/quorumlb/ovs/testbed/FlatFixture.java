package io.quorumlb.ovs.testbed;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SegmentVip;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The addresses and intents of a {@link FlatNetwork}. Network N is 10.N.0.0/24 and fd00:N::/64, and a host has the same
 * number in both.
 *
 * <p>Network 1 is the shared link: router 1, nodes 11 to 13, members 21 and 22, client 50, VIPs from 100, gateway
 * addresses 201 to 203. Behind the router are member 23 in network 8 and client 51 in network 9.
 */
public final class FlatFixture {
    /** The name of the only segment. */
    public static final String SEGMENT = "lan";

    /** The OpenFlow port of the shared link. */
    public static final int PORT = 1;

    /** The member that is behind the router; members 1 and 2 are on the link. */
    public static final int FAR_MEMBER = 3;

    static final int LINK = 1;
    static final int FAR_MEMBERS = 8;
    static final int FAR_CLIENTS = 9;
    static final int ROUTER = 1;
    static final int NODES = 10;
    static final int MEMBERS = 20;
    static final int CLIENT = 50;
    static final int FAR_CLIENT = 51;

    private static final int NODES_MAX = 3;
    private static final int SLOTS = 256;

    private FlatFixture() {}

    /** Returns the address of a host in a network. */
    public static IpAddress address(IpFamily family, int network, int host) {
        return IpAddress.parse((family == IpFamily.IPV4 ? "10.%d.0.%d" : "fd00:%d::%d").formatted(network, host));
    }

    static InterfacePrefix prefix(IpFamily family, int network, int host) {
        return new InterfacePrefix(address(family, network, host), family == IpFamily.IPV4 ? 24 : 64);
    }

    /** Returns the MAC address of the host with this number. */
    public static MacAddress mac(int host) {
        return new MacAddress(0x0200_0000_0000L + host);
    }

    /** Returns the first VIP of a family. */
    public static IpAddress vip(IpFamily family) {
        return vip(family, 0);
    }

    /** Returns a VIP on the link, counted from 0. */
    public static IpAddress vip(IpFamily family, int number) {
        return address(family, LINK, 100 + number);
    }

    /** Returns a node's gateway address, which is its source address too. */
    public static IpAddress gateway(IpFamily family, int node) {
        return address(family, LINK, 200 + node);
    }

    /** Returns the address of a node's host. */
    public static IpAddress node(IpFamily family, int node) {
        return address(family, LINK, NODES + node);
    }

    public static MacAddress nodeMac(int node) {
        return mac(NODES + node);
    }

    public static MacAddress clientMac() {
        return mac(CLIENT);
    }

    public static IpAddress member(IpFamily family, int member) {
        return address(family, member == FAR_MEMBER ? FAR_MEMBERS : LINK, MEMBERS + member);
    }

    public static IpAddress client(IpFamily family) {
        return address(family, LINK, CLIENT);
    }

    public static IpAddress farClient(IpFamily family) {
        return address(family, FAR_CLIENTS, FAR_CLIENT);
    }

    /** Returns a pool of the given members, 1 to 3. A member's ID is ten times the pool ID plus its number. */
    public static ServedPool pool(int id, Forwarding mode, IpFamily family, int port, int... members) {
        List<ServedMember> served = IntStream.of(members)
                .mapToObj(member -> new ServedMember(
                        10 * id + member,
                        member(family, member),
                        port,
                        SEGMENT,
                        Optional.of(mac(member == FAR_MEMBER ? ROUTER : MEMBERS + member))))
                .toList();
        SlotTable table = SlotTable.build(PoolDefinition.of(
                HashAlgoVersion.V2,
                id,
                SLOTS,
                served.stream()
                        .map(member -> TableMember.full(member.id(), new MemberKey(member.address(), port), 10))
                        .toList()));
        return TestIntents.pool(id, 1, table.digest(), table, served).with(mode);
    }

    /** Returns the intent of a node while node 1 owns all VIPs of the listeners, at revision 1. */
    public static SwitchIntent intent(int node, List<ServedListener> listeners, List<ServedPool> pools) {
        return intent(node, ownership(node, 1, 1), listeners, pools);
    }

    /** Returns a node's view of an ownership. */
    public static SegmentVip ownership(int node, int owner, long revision) {
        return new SegmentVip(node == owner, revision);
    }

    /** Returns the intent of a node. All VIPs of the listeners that lie on the link have the given ownership. */
    public static SwitchIntent intent(
            int node, SegmentVip ownership, List<ServedListener> listeners, List<ServedPool> pools) {
        var port = new Port(PORT, OptionalInt.empty(), nodeMac(node), both(family -> node(family, node)));
        SortedMap<IpAddress, SegmentVip> vips = new TreeMap<>();
        listeners.stream()
                .map(ServedListener::vip)
                .filter(vip -> prefix(vip.family(), LINK, 0).contains(vip))
                .forEach(vip -> vips.put(vip, ownership));
        SortedMap<IpFamily, MacAddress> router = byFamily(_ -> mac(ROUTER));
        SegmentPort segment = new SegmentPort(port, both(family -> gateway(family, node)))
                .withSources(both(family -> gateway(family, node)))
                .withPeerSources(new TreeSet<>(IntStream.rangeClosed(1, NODES_MAX)
                        .filter(other -> other != node)
                        .boxed()
                        .flatMap(other -> both(family -> gateway(family, other)).stream())
                        .toList()))
                .withVips(vips)
                .withPeers(new TreeSet<>(IntStream.rangeClosed(1, NODES_MAX)
                        .filter(other -> other != node)
                        .mapToObj(FlatFixture::nodeMac)
                        .toList()))
                .withRouter(router)
                .withPrefixes(byFamily(family -> prefix(family, LINK, 0)));
        return TestIntents.intent(
                port,
                router,
                new TreeMap<>(Map.of(SEGMENT, segment)),
                listeners,
                pools,
                both(family -> address(family, LINK, ROUTER)),
                PrivateSwitch.onKernel() ? DatapathType.SYSTEM : DatapathType.NETDEV);
    }

    /** Returns an intent with a changed segment. */
    public static SwitchIntent withSegment(SwitchIntent intent, UnaryOperator<SegmentPort> change) {
        SortedMap<String, SegmentPort> segments = new TreeMap<>(intent.segments());
        segments.replaceAll((_, segment) -> change.apply(segment));
        return intent.withSegments(segments);
    }

    private static SortedSet<IpAddress> both(Function<IpFamily, IpAddress> address) {
        return new TreeSet<>(byFamily(address).values());
    }

    private static <T> SortedMap<IpFamily, T> byFamily(Function<IpFamily, T> value) {
        SortedMap<IpFamily, T> values = new TreeMap<>();
        for (IpFamily family : IpFamily.values()) {
            values.put(family, value.apply(family));
        }
        return values;
    }
}
