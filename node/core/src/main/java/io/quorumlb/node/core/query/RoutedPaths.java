package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Plans the echo requests with which the doctor tests a routed segment, and derives its findings from the missing replies.
 * Each request goes from the host to a gateway address, for which only that address's own node responds.
 */
public final class RoutedPaths {
    /** One more router, or a node that attracts the address instead, drops the request. */
    private static final int ONE_ROUTER = 2;

    private RoutedPaths() {}

    /** The way that a request takes. The reply always returns through the routers. */
    public enum Way {
        /** To the own router, which must send it straight back. */
        OWN_ROUTER,
        /** Through the routers to a peer. */
        ROUTERS,
        /** To the host's own MAC address, so into its switch, which relays it to a peer. */
        TUNNEL
    }

    /** A request for a gateway address of a node. */
    public record Probe(NodeId node, Way way, EchoBurst burst) {}

    /** Returns the requests that must get a reply now: none from or to a node that is starting, down or in maintenance. */
    public static List<Probe> probes(NodeState state, MonotonicTime now) {
        NodeId self = state.settings().self();
        Segment segment = state.cluster().model().routedSegment().orElse(null);
        SwitchIntent verified = state.datapath().verified().orElse(null);
        InterfaceAddress local = uplink(state).orElse(null);
        if (segment == null || verified == null || local == null || !state.log().caughtUp() || !serves(state, self)) {
            return List.of();
        }
        List<Probe> probes = new ArrayList<>();
        for (Segment.Network network : segment.networks()) {
            IpAddress source = local.addresses().stream()
                    .filter(own -> own.family() == network.prefix().family() && own.routable())
                    .findFirst()
                    .orElse(null);
            MacAddress router = verified.nextHop(network.prefix().family()).orElse(null);
            if (source == null || router == null) {
                continue;
            }
            network.gateways().forEach((node, gateway) -> {
                if (node.equals(self) && announces(state, gateway)) {
                    probes.add(new Probe(
                            node, Way.OWN_ROUTER, new EchoBurst(source, gateway, router, 1, List.of(), ONE_ROUTER)));
                } else if (!node.equals(self)
                        && responds(state, node, gateway, now)
                        && hasTunnel(state, verified, node, segment)) {
                    probes.add(new Probe(node, Way.ROUTERS, new EchoBurst(source, gateway, router, 1, List.of())));
                    probes.add(new Probe(node, Way.TUNNEL, new EchoBurst(source, gateway, local.mac(), 1, List.of())));
                }
            });
        }
        return List.copyOf(probes);
    }

    /** Returns the interface that the requests leave from. */
    public static Optional<InterfaceAddress> uplink(NodeState state) {
        return state.network()
                .view()
                .map(view -> view.interfaces().get(state.settings().uplink().interfaceName()));
    }

    private static boolean serves(NodeState state, NodeId node) {
        return state.cluster().inService(node)
                && state.cluster().nodes().maintenance(node).isEmpty();
    }

    /** A session that is down has its own finding. */
    private static boolean announces(NodeState state, IpAddress gateway) {
        return state.announcement().segment().sources().contains(gateway)
                && !state.announcement().segment().backups().contains(gateway)
                && state.network()
                        .view()
                        .flatMap(NetworkView::routes)
                        .filter(bird -> bird.offered().contains(gateway)
                                && bird.sessions().stream().allMatch(BgpSession::established))
                        .isPresent();
    }

    private static boolean responds(NodeState state, NodeId peer, IpAddress gateway, MonotonicTime now) {
        return serves(state, peer)
                && ClusterViews.view(state, peer, now)
                        .freshReport()
                        .filter(report -> report.datapath().connected()
                                && report.gateways().servedGateways().contains(gateway))
                        .isPresent();
    }

    private static boolean hasTunnel(NodeState state, SwitchIntent verified, NodeId peer, Segment segment) {
        Optional<MacAddress> mac = state.cluster().ownership().mac(peer, segment.name());
        return verified.replication().stream()
                .flatMap(replication -> replication.senders().stream())
                .anyMatch(path -> path.tunnel().isPresent() && mac.equals(Optional.of(path.remote())));
    }

    /**
     * Returns the findings of a test.
     *
     * @param state the state after the test
     * @param sent all its requests
     * @param lost those that got no reply, however often they were repeated
     * @param lasted its duration. A peer that has sent no heartbeat meanwhile may have died just before
     */
    public static List<Condition> findings(
            NodeState state, MonotonicTime now, List<Probe> sent, Collection<Probe> lost, Duration lasted) {
        List<Probe> replied =
                sent.stream().filter(probe -> !lost.contains(probe)).toList();
        return probes(state, now).stream()
                .filter(lost::contains)
                .filter(probe -> ClusterViews.view(state, probe.node(), now).record().stream()
                        .allMatch(heard -> heard.age().compareTo(lasted) < 0))
                .flatMap(probe -> finding(state.settings().self(), probe, replied).stream())
                .distinct()
                .toList();
    }

    /** A lost request counts only if a reply to another one rules the other causes out. */
    private static Optional<Condition> finding(NodeId self, Probe lost, List<Probe> replied) {
        IpAddress gateway = lost.burst().target();
        return switch (lost.way()) {
            case OWN_ROUTER ->
                Optional.of(Condition.ofNode(
                        self.value(),
                        FindingCode.GATEWAY_UNROUTED,
                        "the node's router does not send the packets for gateway address %s to it".formatted(gateway)));
            case ROUTERS ->
                Optional.of(Condition.ofNode(
                                lost.node().value(),
                                FindingCode.GATEWAY_UNROUTED,
                                "gateway address %s does not respond to node %s through the routers"
                                        .formatted(gateway, self)))
                        .filter(_ -> replied.stream()
                                .anyMatch(other -> other.way() == Way.OWN_ROUTER
                                        && other.burst().target().family() == gateway.family()));
            case TUNNEL ->
                Optional.of(Condition.ofNode(
                                self.value(),
                                FindingCode.PEER_TUNNEL_BROKEN,
                                "the tunnel to node %s delivers nothing, although that node responds through the routers"
                                        .formatted(lost.node())))
                        .filter(_ -> replied.stream()
                                .anyMatch(other -> other.way() == Way.ROUTERS
                                        && other.burst().target().equals(gateway)));
        };
    }
}
