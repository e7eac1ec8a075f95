package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.network.NodeMacs;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.state.NodeState;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the host that has an address, as far as this node's kernel and the other nodes' reports show. */
final class KnownHosts {
    private KnownHosts() {}

    /** Returns the node that has the address on one of its interfaces. */
    static Optional<NodeId> node(NodeState state, IpAddress address) {
        if (interfaces(state).anyMatch(link -> link.addresses().contains(address))
                || state.network().view().stream()
                        .flatMap(view -> view.sharedLinks().values().stream())
                        .anyMatch(link -> link.hostAddresses().contains(address))) {
            return Optional.of(state.settings().self());
        }
        for (Map.Entry<NodeId, IpAddress> node :
                state.settings().membership().addresses().entrySet()) {
            if (node.getValue().equals(address)) {
                return Optional.of(node.getKey());
            }
        }
        return peer(
                state,
                report -> report.uplinkAddresses().contains(address)
                        || report.addresses().containsValue(address));
    }

    /**
     * Returns the MAC address of a neighbour with the address on a link. An entry that points to a node is left over
     * from a VIP or gateway that the node answered for, and does not count.
     */
    static Optional<MacAddress> neighbour(NodeState state, Attachment link, IpAddress address) {
        return state.network()
                .view()
                .map(view -> view.neighbours().get(link.interfaceName()))
                .map(neighbours -> neighbours.get(address))
                .filter(mac -> nodeMacs(state).noneMatch(mac::equals));
    }

    /** Returns a node whose next hop has the address. */
    static Optional<NodeId> routingThrough(NodeState state, IpAddress address) {
        return state.settings().nextHops().containsValue(address)
                ? Optional.of(state.settings().self())
                : peer(state, report -> report.nextHops().contains(address));
    }

    /** Returns true if the address is on this node's uplink, or for a witness on that of a forwarder. */
    static boolean isOnUplink(NodeState state, IpAddress address) {
        if (state.settings().isWitness()) {
            return peer(state, report -> report.isOnUplink(address)).isPresent();
        }
        Attachment uplink = state.settings().uplink();
        return state.network().view().stream()
                        .flatMap(view -> view.hostRoutes().networks(uplink.interfaceName()).stream())
                        .anyMatch(network -> network.contains(address))
                || neighbour(state, uplink, address).isPresent();
    }

    /** Returns true if a node's link to the segment is known to belong to its switch. */
    static boolean isDedicated(NodeState state, NodeId node, String segment) {
        return node.equals(state.settings().self())
                ? Stream.ofNullable(state.settings().segments().get(segment)).anyMatch(link -> !link.shared())
                : Optional.ofNullable(state.gossip().peers().get(node)).stream()
                        .flatMap(KnownHosts::report)
                        .flatMap(report -> Stream.ofNullable(report.links().get(segment)))
                        .anyMatch(link -> !link.shared());
    }

    /** Returns a node whose link to the segment is shared with its host. */
    static Optional<NodeId> sharing(NodeState state, String segment) {
        Attachment own = state.settings().segments().get(segment);
        if (own != null && own.shared()) {
            return Optional.of(state.settings().self());
        }
        return peer(
                state, report -> Stream.ofNullable(report.links().get(segment)).anyMatch(NodeLink::shared));
    }

    private static Optional<NodeId> peer(NodeState state, Predicate<GatewayReport> reports) {
        return state.gossip().peers().entrySet().stream()
                .filter(peer -> report(peer.getValue()).anyMatch(reports))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    static Stream<MacAddress> nodeMacs(NodeState state) {
        return NodeMacs.of(state.cluster(), state.gossip(), state.network().view());
    }

    private static Stream<InterfaceAddress> interfaces(NodeState state) {
        return state.network().view().stream().flatMap(view -> view.interfaces().values().stream());
    }

    private static Stream<GatewayReport> report(PeerRecord peer) {
        return peer.report().stream().map(report -> report.gateways());
    }
}
