package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.TunnelType;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.network.LinkTargets;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.connection.PeerTunnel;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Derives the paths on which the switch exchanges copies of connections. They follow from the committed links, so a
 * restarted controller finds the same flows.
 */
public final class ReplicationPaths {
    private ReplicationPaths() {}

    static Replication desired(ReconcileInputs inputs, SwitchSnapshot snapshot, SortedMap<String, SegmentPort> ports) {
        ClusterState cluster = inputs.cluster();
        List<Segment> segments = byPreference(cluster.model());
        List<Replication.Peer> receivers = new ArrayList<>();
        List<Replication.Peer> senders = new ArrayList<>();
        for (NodeId node : cluster.nodeLinks().keySet()) {
            if (!node.equals(inputs.settings().self())) {
                List<Replication.Peer> paths = paths(inputs, snapshot, node, segments, ports);
                senders.addAll(paths);
                if (!inputs.deadReceivers().contains(node)) {
                    paths.stream().findFirst().ifPresent(receivers::add);
                }
            }
        }
        return new Replication(
                cluster.connectionTag().orElseThrow(),
                receivers,
                senders.stream().distinct().toList(),
                inputs.filling(),
                inputs.settings().datapath() == DatapathType.SYSTEM
                        && inputs.network()
                                .filter(NetworkView::conntrackCrowded)
                                .isPresent());
    }

    /** Returns a port on which this node exchanges copies and whose link is down; empty if there is none. */
    public static Optional<String> portWithoutCarrier(StepContext step) {
        return step.settings().segments().entrySet().stream()
                .filter(link ->
                        step.datapath().setup().isLinkDown(link.getValue().port()))
                .filter(link -> carriesCopies(step, link.getKey()))
                .map(link -> link.getValue().port())
                .findFirst();
    }

    /** Returns true if this node sends its copies in the segment. Nodes prefer the same one, so it also receives there. */
    public static boolean carriesCopies(StepContext step, String segment) {
        return byPreference(step.log().cluster().model()).stream()
                .map(Segment::name)
                .filter(step.settings().segments()::containsKey)
                .findFirst()
                .equals(Optional.of(segment));
    }

    /** Returns the segments, those with members or owned VIPs first, because nothing tests the link to an unused one. */
    private static List<Segment> byPreference(Model model) {
        return model.segments().values().stream()
                .sorted(Comparator.comparing(segment -> !LinkTargets.isUsed(model, segment)))
                .toList();
    }

    private static List<Replication.Peer> paths(
            ReconcileInputs inputs,
            SwitchSnapshot snapshot,
            NodeId node,
            List<Segment> segments,
            SortedMap<String, SegmentPort> ports) {
        List<Replication.Peer> paths = new ArrayList<>();
        for (Segment segment : segments) {
            SegmentPort attached = ports.get(segment.name());
            Optional<PeerTunnel> tunnel = segment.routed() ? tunnel(inputs, snapshot, node) : Optional.empty();
            if (attached != null && segment.routed() == tunnel.isPresent()) {
                Port port = attached.port();
                inputs.cluster()
                        .ownership()
                        .mac(node, segment.name())
                        .ifPresent(
                                remote -> paths.add(new Replication.Peer(port.number(), port.mac(), remote, tunnel)));
            }
        }
        return paths;
    }

    /** Returns the tunnel to a node; empty while the switch lacks a port for it, or if either node has no IPv4 address. */
    private static Optional<PeerTunnel> tunnel(ReconcileInputs inputs, SwitchSnapshot snapshot, NodeId node) {
        SortedMap<NodeId, ClusterNode> nodes = inputs.cluster().nodes().members();
        SwitchPort port = snapshot.ports().get(TunnelType.VXLAN.port());
        ClusterNode local = nodes.get(inputs.settings().self());
        ClusterNode remote = nodes.get(node);
        if (port == null
                || !snapshot.ports().containsKey(ProbeNetwork.INTERFACE)
                || local == null
                || remote == null
                || local.address().family() != IpFamily.IPV4
                || remote.address().family() != IpFamily.IPV4) {
            return Optional.empty();
        }
        IpAddress standIn = ProbeNetwork.Block.PEERS.standIn(
                IpFamily.IPV4, nodes.headMap(node).size());
        return Optional.of(new PeerTunnel(
                port.number(),
                PeerTunnel.keyOf(inputs.cluster().connectionTag().orElseThrow()),
                local.address(),
                remote.address(),
                standIn,
                inputs.settings().datapath() == DatapathType.SYSTEM ? remote.address() : standIn));
    }
}
