package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the nodes that lack source NAT connections of other nodes, which would break if their traffic moved there. */
public final class SourceNatGaps {
    /** Nodes below this feature level copy source NAT connections in another way, which this version lacks. */
    private static final int COPIES_LEVEL = 3;

    private SourceNatGaps() {}

    /** Returns a warning while the cluster has a source NAT pool and nodes that exchange no such copies with this one. */
    public static Optional<String> mixedVersions(NodeState state) {
        SortedSet<NodeId> older = olderNodes(state);
        if (older.isEmpty()
                || state.cluster().model().pools().values().stream()
                        .noneMatch(pool -> pool.forwarding() == Forwarding.SOURCE_NAT)) {
            return Optional.empty();
        }
        return Optional.of(
                ("source NAT connections are not copied between the upgraded nodes and %s, and can break when traffic moves:"
                                + " upgrade the remaining nodes in place, without maintenance or VIP moves")
                        .formatted(names(older)));
    }

    private static SortedSet<NodeId> olderNodes(NodeState state) {
        SortedSet<NodeId> older = new TreeSet<>();
        if (state.cluster().featureLevel() < COPIES_LEVEL && state.settings().featureLevel() >= COPIES_LEVEL) {
            state.gossip().peers().forEach((node, record) -> {
                if (state.settings().nodes().contains(node)
                        && record.report()
                                .filter(report -> report.featureLevel() < COPIES_LEVEL)
                                .isPresent()) {
                    older.add(node);
                }
            });
        }
        return older;
    }

    /** Returns one message for each node with connections that a forwarding node other than the given one lacks. */
    public static List<String> without(NodeState state, NodeId leaving, MonotonicTime now) {
        return lacking(
                state, node -> !node.equals(leaving) && state.cluster().nodes().isForwarding(node), now);
    }

    /** Returns one message for each node with connections that the given one lacks. */
    public static List<String> of(NodeState state, NodeId node, MonotonicTime now) {
        return lacking(state, node::equals, now);
    }

    /** Leaves out the nodes of an older release: no wait would bring them the connections. */
    private static List<String> lacking(NodeState state, Predicate<NodeId> matters, MonotonicTime now) {
        SortedSet<NodeId> older = olderNodes(state);
        return ClusterViews.of(state, now).nodes().stream()
                .flatMap(view -> view
                        .freshReport()
                        .map(NodeReport::datapath)
                        .flatMap(datapath -> datapath.sourceNat())
                        .map(report -> report.lacking().stream()
                                .filter(node -> matters.test(node) && !older.contains(node))
                                .collect(Collectors.toCollection(TreeSet::new)))
                        .filter(nodes -> !nodes.isEmpty())
                        .map(nodes -> "%s has source NAT connections that are not copied to %s yet"
                                .formatted(view.node(), names(nodes)))
                        .stream())
                .toList();
    }

    private static String names(SortedSet<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }
}
