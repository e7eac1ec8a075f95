package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.node.core.forwarding.ProbeObstacles;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Explains why nodes have no observation of a member, as far as this node can tell from its state and their reports. */
public final class MissingObservations {
    private MissingObservations() {}

    /** Returns the cause for one node; empty if none is known. */
    public static Optional<String> of(NodeState state, NodeId node, Member member, MonotonicTime now) {
        if (node.equals(state.settings().self())) {
            return ProbeObstacles.of(state, member, now);
        }
        NodeView view = ClusterViews.view(state, node, now);
        if (!view.reachable()) {
            return Optional.of("the node is unreachable");
        }
        return segment(state, member)
                .filter(segment -> lacksLink(state, node, segment, now))
                .map(segment -> "no link to segment " + segment)
                .or(() -> view.freshReport()
                        .filter(report -> report.datapath().failed())
                        .map(report -> "the switch is unavailable: "
                                + report.datapath().detail()));
    }

    /** Returns the cause for the cluster: the voters that lack the member's segment, or else this node's own cause. */
    public static Optional<String> of(NodeState state, Member member, MonotonicTime now) {
        return unattachedVoters(state, member, now)
                .or(() -> ProbeObstacles.of(state, member, now)
                        .filter(_ -> state.settings()
                                .voters()
                                .contains(state.settings().self()))
                        .map(reason ->
                                "on node %s, %s".formatted(state.settings().self(), reason)));
    }

    /** Returns a message if voters lack the member's segment. The text is identical on every node. */
    static Optional<String> unattachedVoters(NodeState state, Member member, MonotonicTime now) {
        return segment(state, member).flatMap(segment -> {
            List<NodeId> nodes = state.settings().voters().stream()
                    .filter(node -> lacksLink(state, node, segment, now))
                    .toList();
            return nodes.isEmpty()
                    ? Optional.empty()
                    : Optional.of("%s %s no link to segment %s"
                            .formatted(ForwardingNodes.names(nodes), nodes.size() == 1 ? "has" : "have", segment));
        });
    }

    private static Optional<String> segment(NodeState state, Member member) {
        return state.cluster().model().segments().find(member.segmentId()).map(Segment::name);
    }

    /** A node that has just started reports no address at all, which shows nothing. */
    private static boolean lacksLink(NodeState state, NodeId node, String segment, MonotonicTime now) {
        if (state.settings().membership().isWitness(node)) {
            return false;
        }
        Optional<Set<String>> attached = node.equals(state.settings().self())
                ? state.network()
                        .view()
                        .map(view -> PeerPathProbe.localAddresses(state.settings(), Optional.of(view))
                                .keySet())
                : ClusterViews.view(state, node, now)
                        .freshReport()
                        .map(NodeReport::gateways)
                        .filter(report -> !report.addresses().isEmpty()
                                || !report.uplinkAddresses().isEmpty())
                        .map(report -> report.addresses().keySet());
        return attached.filter(segments -> !segments.contains(segment)).isPresent();
    }
}
