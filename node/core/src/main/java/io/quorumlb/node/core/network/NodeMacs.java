package io.quorumlb.node.core.network;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.report.state.NodeReport;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the MAC addresses of the cluster's nodes, by which their ARP and ND responses are told from those of other hosts. */
public final class NodeMacs {
    private NodeMacs() {}

    /** Returns the local, reported and committed ones. */
    public static Stream<MacAddress> of(ClusterState cluster, GossipState gossip, Optional<NetworkView> view) {
        Stream<MacAddress> own = view.stream()
                .flatMap(known -> known.interfaces().values().stream())
                .map(InterfaceAddress::mac);
        Stream<MacAddress> reported = gossip.peers().values().stream()
                .flatMap(peer -> peer.report().stream())
                .map(NodeReport::gateways)
                .flatMap(report -> Stream.concat(
                        report.links().values().stream().map(NodeLink::mac), report.uplinkMac().stream()));
        Stream<MacAddress> committed = cluster.nodeLinks().values().stream()
                .flatMap(links -> links.values().stream())
                .map(NodeLink::mac);
        return Stream.concat(own, Stream.concat(reported, committed));
    }
}
