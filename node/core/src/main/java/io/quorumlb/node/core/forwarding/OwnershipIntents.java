package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.Ownership;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SegmentVip;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Derives the addresses, the owned VIPs and the peers of a segment's port from the committed state alone. */
final class OwnershipIntents {
    private OwnershipIntents() {}

    /** Returns the port with its addresses, its VIPs and its peers. */
    static SegmentPort segmentPort(Port port, ClusterState cluster, Segment segment, NodeId self) {
        SortedSet<MacAddress> peers = new TreeSet<>();
        cluster.nodeLinks().keySet().stream()
                .filter(node -> !node.equals(self))
                .forEach(node -> cluster.ownership().mac(node, segment.name()).ifPresent(peers::add));
        SortedSet<IpAddress> peerSources = new TreeSet<>(segment.allSources());
        peerSources.removeAll(segment.sourcesOf(self));
        return new SegmentPort(port, cluster.gatewaysOf(segment, self))
                .withSources(segment.sourcesOf(self))
                .withPeerSources(peerSources)
                .withVips(vips(cluster, segment, self))
                .withPeers(peers)
                .withRouted(segment.routed())
                .withRelayed(relayed(cluster, segment, self));
    }

    /** Returns a port whose switch responds for no address. A flow would outlive the controller that checks the address. */
    static SegmentPort withoutOwnership(SegmentPort segment) {
        SortedMap<IpAddress, SegmentVip> vips = new TreeMap<>(segment.vips());
        vips.replaceAll((_, vip) -> new SegmentVip(false, vip.revision()));
        return segment.withGateways(new TreeSet<>()).withVips(vips);
    }

    private static SortedMap<IpAddress, SegmentVip> vips(ClusterState cluster, Segment segment, NodeId self) {
        Ownership ownership = cluster.ownership();
        SortedMap<IpAddress, SegmentVip> vips = new TreeMap<>();
        cluster.model().ownedVips().forEach((vip, home) -> {
            if (home.id() == segment.id()) {
                Optional<VipOwner> owner = ownership.owner(vip);
                vips.put(
                        vip,
                        new SegmentVip(
                                owner.map(VipOwner::node).equals(Optional.of(self))
                                        && VipWithdrawal.reason(cluster, vip).isEmpty(),
                                owner.map(VipOwner::revision).orElse(0L)));
            }
        });
        return vips;
    }

    /**
     * Returns the other nodes' addresses, each with its preferred owner's MAC address. Only that node knows the half-open
     * source NAT connections that use them. Members still send here for a while after an address has moved away.
     */
    private static SortedMap<IpAddress, MacAddress> relayed(ClusterState cluster, Segment segment, NodeId self) {
        SortedMap<IpAddress, MacAddress> relayed = new TreeMap<>();
        cluster.gateways().forEach(gateway -> {
            if (gateway.segmentId() == segment.id() && !gateway.home().equals(self)) {
                cluster.ownership()
                        .mac(gateway.home(), segment.name())
                        .ifPresent(mac -> cluster.addressesOf(gateway).forEach(address -> relayed.put(address, mac)));
            }
        });
        return relayed;
    }
}
