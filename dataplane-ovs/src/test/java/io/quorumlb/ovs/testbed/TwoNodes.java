package io.quorumlb.ovs.testbed;

import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Two nodes with a real Open vSwitch each, a client with a link to both, and a host with two members on their shared
 * segment. The client chooses the node for its requests. The first member's replies arrive at the first node, the
 * second's at the second.
 */
public final class TwoNodes implements AutoCloseable {
    /** The nodes, and the members. */
    public static final List<Integer> BOTH = List.of(1, 2);

    private static final int POOL = 7;
    private static final int UPLINK = 1;
    private static final int SEGMENT = 3;
    private static final int SLOTS = 256;
    private static final MacAddress HOST = MacAddress.parse("02:00:00:00:bb:01");

    private final List<Runnable> ends = new ArrayList<>();
    private final Namespace client = namespace("client");
    private final Namespace lan = namespace("lan");
    private final Namespace host = namespace("members");
    private final List<Namespace> hosts = new ArrayList<>();
    private final SortedMap<Integer, PrivateSwitch> switches = new TreeMap<>();

    /** Builds everything; the directory must be empty. */
    public TwoNodes(Path directory) throws IOException {
        for (String tool : List.of("ovs-vswitchd", "python3", "ethtool", "nft")) {
            Prerequisites.program(tool);
        }
        lan.ip("link", "add", "name", "lan0", "type", "bridge");
        lan.ip("link", "set", "dev", "lan0", "up");
        link(lan, "host", host, "eth0");
        lan.ip("link", "set", "dev", "host", "master", "lan0");
        host.ip("link", "set", "dev", "eth0", "address", HOST.toString());
        for (int node : BOTH) {
            var place = namespace("node" + node);
            hosts.add(place);
            link(client, "to" + node, place, "uplink");
            link(lan, "node" + node, place, "segment");
            lan.ip("link", "set", "dev", "node" + node, "master", "lan0");
            client.ip("link", "set", "dev", "to" + node, "address", router(node).toString());
            Path files = Files.createDirectory(directory.resolve("node" + node));
            var ovs = PrivateSwitch.inNamespace(files, place);
            ends.addFirst(ovs::close);
            switches.put(node, ovs);
            port(ovs, place, "uplink", UPLINK);
            port(ovs, place, "segment", SEGMENT);
        }
        for (IpFamily family : IpFamily.values()) {
            addresses(family);
            go(family, 1);
        }
    }

    private Namespace namespace(String role) {
        var made = new Namespace(role);
        ends.addFirst(made::close);
        return made;
    }

    private static void link(Namespace one, String name, Namespace other, String there) {
        one.connect(name, other, there);
        one.ip("link", "set", "dev", name, "up");
        other.ip("link", "set", "dev", there, "up");
        // A frame without its checksums cannot be repaired by a switch that rewrites it.
        one.run("ethtool", "-K", name, "tx", "off");
        other.run("ethtool", "-K", there, "tx", "off");
    }

    private static void port(PrivateSwitch ovs, Namespace place, String name, int number) {
        if (!PrivateSwitch.onKernel()) {
            // The kernel must not see what the switch takes from the port.
            place.run("nft", "add table netdev guard");
            place.run(
                    "nft",
                    "add chain netdev guard %1$s { type filter hook ingress device %1$s priority 0; policy drop; }"
                            .formatted(name));
        }
        ovs.vsctl("add-port", PrivateSwitch.BRIDGE, name, "--", "set", "interface", name, "ofport_request=" + number);
    }

    /** Nobody asks for MAC addresses here. */
    private void addresses(IpFamily family) {
        client.ip("address", "add", DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1) + "", "dev", "lo");
        for (int node : BOTH) {
            neighbour(client, family, next(family, node), own(UPLINK, node), "to" + node);
            neighbour(host, family, gateway(family, node), own(SEGMENT, node), "eth0");
        }
        for (int member : BOTH) {
            address(host, family, member(family, member), "eth0");
            String table = Integer.toString(100 + member);
            ip(host, family, "rule", "add", "from", member(family, member).toString(), "lookup", table);
            replyThrough(family, member, member);
        }
        // Whoever has no address of its own to answer from is in no network at all.
        ip(host, family, "route", "add", "default", "via", gateway(family, 1).toString(), "dev", "eth0", "onlink");
    }

    private static void address(Namespace namespace, IpFamily family, IpAddress address, String device) {
        var command = new ArrayList<>(List.of("address", "add", address.toString(), "dev", device));
        if (family == IpFamily.IPV6) {
            command.add("nodad");
        }
        namespace.ip(command.toArray(String[]::new));
    }

    private static void neighbour(
            Namespace namespace, IpFamily family, IpAddress address, MacAddress mac, String device) {
        ip(
                namespace,
                family,
                "neigh",
                "replace",
                address.toString(),
                "lladdr",
                mac.toString(),
                "dev",
                device,
                "nud",
                "permanent");
    }

    private static void ip(Namespace namespace, IpFamily family, String... arguments) {
        var command = new ArrayList<>(List.of(family == IpFamily.IPV4 ? "-4" : "-6"));
        command.addAll(List.of(arguments));
        namespace.ip(command.toArray(String[]::new));
    }

    private static IpAddress next(IpFamily family, int node) {
        return DualStackFixture.address(family, 10 + node, 11);
    }

    private static IpAddress gateway(IpFamily family, int node) {
        return DualStackFixture.address(family, 20, 250 + node);
    }

    /** Returns the address of a member. */
    public static IpAddress member(IpFamily family, int member) {
        return DualStackFixture.address(family, 20, 100 + member);
    }

    private static MacAddress own(int port, int node) {
        return new MacAddress(0x0200_0000_0000L + port * 256L + node);
    }

    private static MacAddress router(int node) {
        return new MacAddress(0x0200_0000_aa00L + node);
    }

    /** Lets requests go by another node from now on, also those of connections that are open. */
    public void go(IpFamily family, int node) {
        ip(
                client,
                family,
                "route",
                "replace",
                DualStackFixture.address(family, 99, 0) + (family == IpFamily.IPV4 ? "/24" : "/64"),
                "via",
                next(family, node).toString(),
                "dev",
                "to" + node,
                "onlink",
                "src",
                DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1).toString());
    }

    /** Sends a member's replies through a node from now on. */
    public void replyThrough(IpFamily family, int member, int node) {
        String via = gateway(family, node).toString();
        String table = Integer.toString(100 + member);
        ip(host, family, "route", "replace", "default", "via", via, "dev", "eth0", "onlink", "table", table);
    }

    /** Returns the replication of a node, whose copies cross the segment. */
    public static Replication replication(int node) {
        var peer = List.of(new Replication.Peer(SEGMENT, own(SEGMENT, node), own(SEGMENT, 3 - node)));
        return new Replication(TrackingFixture.TAG, peer, peer, false);
    }

    /** Returns the pool of both members. */
    public static ServedPool pool(IpFamily family) {
        return pool(family, POOL, BOTH);
    }

    /** Returns a pool of some of the members. */
    public static ServedPool pool(IpFamily family, int id, List<Integer> memberIds) {
        return pool(family, id, memberIds, 0);
    }

    /** Returns a pool of both servers whose members have IDs of their own. */
    public static ServedPool twin(IpFamily family, int id) {
        return pool(family, id, BOTH, 100);
    }

    private static ServedPool pool(IpFamily family, int id, List<Integer> memberIds, int idOffset) {
        List<TableMember> members = memberIds.stream()
                .map(member -> TableMember.full(member + idOffset, new MemberKey(member(family, member), 8080), 10))
                .toList();
        SlotTable table = SlotTable.build(PoolDefinition.of(HashAlgoVersion.V2, id, SLOTS, members));
        return TestIntents.pool(
                id,
                1,
                table.digest(),
                table,
                members.stream()
                        .map(member ->
                                new ServedMember(member.id(), member.key().address(), 8080, "lan", Optional.of(HOST)))
                        .toList());
    }

    /** Returns what a node wants of its switch. */
    public static SwitchIntent intent(IpFamily family, int node, ServedPool pool, List<ServedListener> listeners) {
        SortedMap<String, SegmentPort> segments = new TreeMap<>();
        segments.put("lan", new SegmentPort(port(SEGMENT, node), new TreeSet<>(List.of(gateway(family, node)))));
        SortedMap<IpFamily, MacAddress> nextHops = new TreeMap<>();
        nextHops.put(family, router(node));
        return TestIntents.intent(
                port(UPLINK, node),
                nextHops,
                segments,
                listeners,
                List.of(pool),
                new TreeSet<>(),
                PrivateSwitch.onKernel() ? DatapathType.SYSTEM : DatapathType.NETDEV);
    }

    private static Port port(int number, int node) {
        return new Port(number, number + 1, own(number, node), new TreeSet<>());
    }

    /** Returns the switch of a node. */
    public PrivateSwitch ovs(int node) {
        return Optional.ofNullable(switches.get(node)).orElseThrow();
    }

    /** Returns the bridge of a node. */
    public OvsBridge bridge(int node) {
        Duration timeout = Await.HANG;
        return new OvsBridge(ovs(node).directory(), PrivateSwitch.BRIDGE, timeout, timeout);
    }

    /** Opens the switch of a node, which hears of ICMP errors as long as it is open. */
    public OvsDatapath datapath(int node, SwitchIntent intent) {
        return DualStackLab.connected(new OvsDatapath(
                bridge(node),
                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                new ConntrackZones.Unconfigured(),
                SwitchWatcher.none(),
                () -> Optional.of(intent),
                () -> hosts.get(node - 1).call(ConntrackSockets.LOCAL::open)));
    }

    /** Returns the namespace of the client. */
    public Namespace client() {
        return client;
    }

    /** Returns the namespace of the members. */
    public Namespace host() {
        return host;
    }

    @Override
    public void close() {
        ends.forEach(Runnable::run);
    }
}
