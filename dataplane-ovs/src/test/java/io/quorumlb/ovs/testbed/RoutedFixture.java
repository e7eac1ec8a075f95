package io.quorumlb.ovs.testbed;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import io.quorumlb.ovs.connection.PeerTunnel;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.intent.Tunnels;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes a routed segment of a {@link FlatNetwork}: the nodes reach each other and the members only through the router. The
 * gateway addresses are in network 5 and the VIPs in network 6, and static routes take the place of BGP.
 */
public final class RoutedFixture {
    /** The tunnel to the members. */
    public static final Tunnel TUNNEL = Tunnel.withDefaults(TunnelType.VXLAN, 42, 1500);

    private static final int TUNNEL_PORT = 3;
    private static final int SOURCES = 5;
    private static final int VIPS = 6;
    private static final MacAddress ROUTER = FlatFixture.mac(FlatFixture.ROUTER);

    private RoutedFixture() {}

    /** Separates the nodes, and gives their switches the ports for tunnels. */
    public static void prepare(FlatNetwork network) {
        network.router()
                .namespace()
                .run("sysctl", "-qw", "net.ipv4.conf.all.send_redirects=0", "net.ipv4.conf.eth0.send_redirects=0");
        for (FlatNode node : network.nodes()) {
            network.isolate(node.host());
            DirectFixture.addProbePort(node);
            String port = TunnelType.VXLAN.port();
            node.ovs()
                    .vsctl(
                            "add-port %s %s -- set interface %s type=vxlan options:remote_ip=flow options:key=flow ofport_request=%d"
                                    .formatted(PrivateSwitch.BRIDGE, port, port, TUNNEL_PORT)
                                    .split(" "));
            IpAddress router = FlatFixture.address(IpFamily.IPV4, FlatFixture.LINK, FlatFixture.ROUTER);
            peers(node.number())
                    .forEach(peer -> node.host()
                            .namespace()
                            .ip("route", "add", host(peer).toString(), "via", router.toString()));
            node.redirect(gateways(1, 2, 3));
        }
    }

    /** Lets the router send the packets for an address to a node. */
    public static void route(FlatNetwork network, IpAddress address, int node) {
        IpAddress hop = FlatFixture.node(address.family(), node);
        network.router().namespace().ip("route", "replace", address.toString(), "via", hop.toString());
    }

    public static IpAddress gateway(IpFamily family, int node) {
        return FlatFixture.address(family, SOURCES, node);
    }

    public static IpAddress vip(IpFamily family, int number) {
        return FlatFixture.address(family, VIPS, 1 + number);
    }

    /** Returns the intent of a node in a cluster with the given tag. */
    public static SwitchIntent intent(int node, long tag, List<ServedListener> listeners, ServedPool pool) {
        ServedPool remote = pool.with(pool.members().stream()
                .map(member -> new ServedMember(
                        member.id(), member.address(), member.port(), member.segment(), Optional.of(ROUTER)))
                .toList());
        SortedMap<IpAddress, MacAddress> relayed = new TreeMap<>();
        peers(node).forEach(peer -> gateways(peer).forEach(address -> relayed.put(address, FlatFixture.nodeMac(peer))));
        List<Replication.Peer> paths =
                peers(node).mapToObj(peer -> path(node, peer, tag)).toList();
        SwitchIntent flat = FlatFixture.intent(node, listeners, List.of(remote));
        SortedMap<Integer, Tunnels.Endpoint> endpoints = new TreeMap<>();
        if (pool.forwarding().returnsDirectly()) {
            remote.members()
                    .forEach(member -> endpoints.put(
                            member.id(),
                            new Tunnels.Endpoint(
                                    TUNNEL, flat.uplink(), gateway(IpFamily.IPV4, node), member.address(), ROUTER)));
        }
        return FlatFixture.withSegment(
                        flat,
                        segment -> new SegmentPort(segment.port(), gateways(node))
                                .withRouted(true)
                                .withSources(gateways(node))
                                .withPeerSources(gateways(peers(node).toArray()))
                                .withRelayed(relayed)
                                .withPeers(segment.peers()))
                .with(new Replication(tag, paths, paths, false))
                .withTunnels(Optional.of(new Tunnels(
                        DirectFixture.PROBE_PORT,
                        new TreeMap<>(Map.of(TunnelType.VXLAN, TUNNEL_PORT)),
                        endpoints,
                        List.of(),
                        new TreeMap<>(),
                        new TreeMap<>())));
    }

    private static Replication.Peer path(int node, int peer, long tag) {
        IpAddress standIn = ProbeNetwork.Block.PEERS.standIn(IpFamily.IPV4, peer);
        var tunnel = new PeerTunnel(
                TUNNEL_PORT,
                PeerTunnel.keyOf(tag),
                host(node),
                host(peer),
                standIn,
                PrivateSwitch.onKernel() ? host(peer) : standIn);
        return new Replication.Peer(
                FlatFixture.PORT, FlatFixture.nodeMac(node), FlatFixture.nodeMac(peer), Optional.of(tunnel));
    }

    private static IpAddress host(int node) {
        return FlatFixture.node(IpFamily.IPV4, node);
    }

    private static IntStream peers(int node) {
        return IntStream.rangeClosed(1, 3).filter(other -> other != node);
    }

    private static SortedSet<IpAddress> gateways(int... nodes) {
        return new TreeSet<>(IntStream.of(nodes)
                .boxed()
                .flatMap(node -> Stream.of(IpFamily.values()).map(family -> gateway(family, node)))
                .toList());
    }
}
