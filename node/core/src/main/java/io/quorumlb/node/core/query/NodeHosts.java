package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.state.NodeState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists the addresses at which a server on a node's host can be reached. */
public final class NodeHosts {
    private NodeHosts() {}

    /** Returns each node's last reported addresses and its peer address, which is first if it is among them and otherwise last. */
    public static SortedMap<NodeId, List<IpAddress>> addresses(NodeState state) {
        SortedMap<NodeId, List<IpAddress>> addresses = new TreeMap<>();
        for (NodeId node : state.settings().nodes()) {
            IpAddress peerAddress = state.settings().membership().addresses().get(node);
            Stream<IpAddress> reported = report(state, node).stream()
                    .flatMap(report ->
                            Stream.concat(report.addresses().values().stream(), report.uplinkAddresses().stream()))
                    .sorted(Comparator.comparing(address -> !address.equals(peerAddress)));
            addresses.put(
                    node,
                    Stream.concat(reported, Stream.ofNullable(peerAddress))
                            .distinct()
                            .toList());
        }
        return addresses;
    }

    private static Optional<GatewayReport> report(NodeState state, NodeId node) {
        return node.equals(state.settings().self())
                ? Optional.of(ReportBuilder.gateways(state))
                : Optional.ofNullable(state.gossip().peers().get(node))
                        .flatMap(peer -> peer.report())
                        .map(report -> report.gateways());
    }
}
