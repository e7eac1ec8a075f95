package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.forwarding.SwitchIntents;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.pipeline.Pipeline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Plans and evaluates the ARP/ND probe that precedes the claim of an address. A link is named by its segment, or by the
 * empty string for the uplink.
 */
public final class AddressInUse {
    private AddressInUse() {}

    /** Returns this node's attachment to a link. */
    public static Optional<Attachment> attachment(NodeState state, String segment) {
        return segment.isEmpty()
                ? Optional.of(state.settings().uplink())
                : Optional.ofNullable(state.settings().segments().get(segment));
    }

    /** Returns the other nodes that report a link. Uplinks can differ, so those with one of the addresses on theirs come first. */
    public static List<NodeId> attachedPeers(NodeState state, String segment, List<IpAddress> addresses) {
        return state.gossip().peers().entrySet().stream()
                .filter(peer -> !state.settings().membership().isWitness(peer.getKey()))
                .filter(peer -> peer.getValue()
                        .report()
                        .filter(report ->
                                segment.isEmpty() || report.gateways().links().containsKey(segment))
                        .isPresent())
                .sorted(Comparator.comparing(peer -> peer.getValue()
                        .report()
                        .filter(report -> addresses.stream().anyMatch(report.gateways()::isOnUplink))
                        .isEmpty()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Returns the requests; empty if this node would not receive all responses. A request from the node's own address
     * also finds an address that a VPN gateway serves by proxy ARP. A shared link falls back to the unspecified address
     * (RFC 5227, RFC 4862), whose responses a dedicated link does not pass to the host.
     */
    public static Optional<List<NeighbourRequest>> requests(
            NodeState state, Attachment link, Collection<IpAddress> addresses) {
        Optional<NetworkView> view = state.network().view();
        InterfaceAddress own =
                view.map(known -> known.interfaces().get(link.interfaceName())).orElse(null);
        if (own == null || !(link.shared() || passesLocalTraffic(state, link))) {
            return Optional.empty();
        }
        List<InterfacePrefix> networks = view.orElseThrow().hostRoutes().networks(link.interfaceName());
        List<NeighbourRequest> requests = new ArrayList<>();
        for (IpAddress target : addresses) {
            boolean foreignSubnet = link.shared() && networks.stream().noneMatch(network -> network.contains(target));
            Optional<IpAddress> source = NeighbourResolution.nearest(own.addresses(), target)
                    .filter(_ -> !foreignSubnet)
                    .or(() -> link.shared()
                            ? Optional.of(IpAddress.ofBytes(new byte[target.bytes().length]))
                            : Optional.empty());
            if (source.isEmpty()) {
                return Optional.empty();
            }
            requests.add(new NeighbourRequest(link.interfaceName(), own.mac(), source.get(), target));
        }
        return Optional.of(requests);
    }

    private static boolean passesLocalTraffic(NodeState state, Attachment link) {
        return state.datapath()
                .snapshot()
                .flatMap(snapshot -> SwitchIntents.port(state.network().view(), snapshot, link)
                        .filter(port -> Pipeline.localTraffic(port).stream()
                                .allMatch(flow -> snapshot.own().get(flow.key()) != null)))
                .isPresent();
    }

    /** Returns the first host outside the cluster that answered for each address. A node's switch may still answer for a deleted one. */
    public static SortedMap<IpAddress, MacAddress> otherHosts(NodeState state, List<NeighbourUpdate> responses) {
        List<MacAddress> nodes = KnownHosts.nodeMacs(state).toList();
        SortedMap<IpAddress, MacAddress> hosts = new TreeMap<>();
        responses.stream()
                .filter(response -> !nodes.contains(response.mac()))
                .forEach(response -> hosts.putIfAbsent(response.address(), response.mac()));
        return hosts;
    }

    /** Returns the hosts that the kernel's neighbour table has for the addresses, for a link that no node can probe. */
    public static SortedMap<IpAddress, MacAddress> remembered(
            NodeState state, Attachment link, Collection<IpAddress> addresses) {
        SortedMap<IpAddress, MacAddress> hosts = new TreeMap<>();
        addresses.forEach(
                address -> KnownHosts.neighbour(state, link, address).ifPresent(mac -> hosts.put(address, mac)));
        return hosts;
    }

    /** Returns advice that depends on which host has the MAC address; empty if it is neither a router nor a member of a pool that needs the VIP. */
    public static Optional<String> advice(NodeState state, MacAddress mac, MonotonicTime now) {
        Model model = state.cluster().model();
        List<IpAddress> addresses = state.neighbours(now).stream()
                .filter(neighbour -> neighbour.mac().equals(Optional.of(mac)))
                .map(neighbour -> neighbour.key().address())
                .toList();
        boolean router = Stream.concat(
                        state.settings().nextHops().values().stream(),
                        model.segments().values().stream()
                                .flatMap(segment -> segment.networks().stream())
                                .flatMap(network -> network.router().stream()))
                .anyMatch(addresses::contains);
        if (router) {
            return Optional.of(
                    "That host is the router: if it answers for every address, turn its proxy ARP or NDP off");
        }
        return model.members().values().stream()
                .filter(member -> addresses.contains(member.key().address()))
                .flatMap(member -> model.pools().find(member.poolId()).stream())
                .filter(pool -> pool.forwarding().returnsDirectly())
                .findFirst()
                .map(pool ->
                        "That host is a member of pool '%1$s' and must not answer for a VIP: run the output of 'lbctl pool member-setup %1$s' on it"
                                .formatted(pool.name()));
    }
}
