package io.quorumlb.node.api.write;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.query.AddressInUse;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ProbeAddressesRequest;
import io.quorumlb.proto.v1.ProbeAddressesResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the hosts that have addresses on a link, from this node or else from a peer that is attached to it. */
public final class AddressProber {
    private static final Duration PEER_TIMEOUT = Duration.ofMillis(1500);
    private static final Duration PEER_TIMEOUT_PER_ADDRESS = Duration.ofMillis(1);
    /** Leaves the write time to commit if the peers do not respond. */
    private static final int PEERS_MAX = 2;

    private final StateWatch watch;
    private final PeerLinks links;
    private final LinkProbe probe;

    /**
     * The result for one link.
     *
     * @param place the interface, for messages
     * @param macs the addresses that a host outside the cluster has
     * @param probed false if no node could probe, so that the result is from the kernel's neighbour table
     */
    record Hosts(String place, SortedMap<IpAddress, MacAddress> macs, boolean probed) {}

    public AddressProber(StateWatch watch, PeerLinks links, LinkProbe probe) {
        this.watch = watch;
        this.links = links;
        this.probe = probe;
    }

    /**
     * Serves a peer's request.
     *
     * @throws IllegalArgumentException if an address is malformed
     */
    public ProbeAddressesResponse respond(ProbeAddressesRequest request) {
        var response = ProbeAddressesResponse.newBuilder();
        here(
                        request.getSegment(),
                        request.getAddressesList().stream()
                                .map(IpAddress::parse)
                                .toList())
                .ifPresent(hosts -> {
                    response.setInterfaceName(hosts.place());
                    hosts.macs().forEach((address, mac) -> response.putMacs(address.toString(), mac.toString()));
                });
        return response.build();
    }

    /**
     * Probes all addresses at once.
     *
     * @param segment empty for the uplink
     */
    Hosts find(String segment, List<IpAddress> addresses) {
        NodeState state = watch.current();
        // A node that has left service may have lost its link, and would take the silence for an unused address.
        Optional<Hosts> found = state.cluster().inService(state.settings().self())
                ? here(segment, addresses).or(() -> atPeer(segment, addresses))
                : atPeer(segment, addresses).or(() -> here(segment, addresses));
        return found.or(() -> AddressInUse.attachment(state, segment)
                        .map(link -> new Hosts(
                                link.interfaceName(), AddressInUse.remembered(state, link, addresses), false)))
                .orElseGet(() -> new Hosts("", new TreeMap<>(), false));
    }

    private Optional<Hosts> here(String segment, List<IpAddress> addresses) {
        NodeState state = watch.current();
        return AddressInUse.attachment(state, segment)
                .flatMap(link -> AddressInUse.requests(state, link, addresses)
                        .filter(requests -> !requests.isEmpty())
                        .flatMap(probe::send)
                        .map(responses -> new Hosts(
                                link.interfaceName(), AddressInUse.otherHosts(watch.current(), responses), true)));
    }

    private Optional<Hosts> atPeer(String segment, List<IpAddress> addresses) {
        Duration timeout = PEER_TIMEOUT.plus(PEER_TIMEOUT_PER_ADDRESS.multipliedBy(addresses.size()));
        var request = PeerRequest.addresses(
                segment, addresses.stream().map(IpAddress::toString).toList());
        List<NodeId> peers = AddressInUse.attachedPeers(watch.current(), segment, addresses).stream()
                .filter(links.connected()::contains)
                .limit(PEERS_MAX)
                .toList();
        for (NodeId peer : peers) {
            ProbeAddressesResponse response = links.call(peer, request, timeout).join();
            if (!response.getInterfaceName().isEmpty()) {
                SortedMap<IpAddress, MacAddress> macs = new TreeMap<>();
                response.getMacsMap()
                        .forEach((address, mac) -> macs.put(IpAddress.parse(address), MacAddress.parse(mac)));
                return Optional.of(
                        new Hosts("%s of node '%s'".formatted(response.getInterfaceName(), peer), macs, true));
            }
        }
        return Optional.empty();
    }
}
