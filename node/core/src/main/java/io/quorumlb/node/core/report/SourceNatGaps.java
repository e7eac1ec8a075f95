package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.SourceNatReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the nodes that lack, or may lack, source NAT connections of other nodes. Those would break if their traffic moved there. */
public final class SourceNatGaps {
    private SourceNatGaps() {}

    /** Returns one message for each node with connections that a forwarding node other than the given one lacks. */
    public static List<String> without(NodeState state, NodeId leaving, MonotonicTime now) {
        return lacking(
                state, node -> !node.equals(leaving) && state.cluster().nodes().isForwarding(node), now);
    }

    /**
     * Returns one message for each node with connections that the given one lacks. It adds one if that node's own number is
     * unknown, which would make the guard reject the next node's maintenance.
     */
    public static List<String> of(NodeState state, NodeId node, MonotonicTime now) {
        Optional<String> own = ClusterViews.view(state, node, now)
                .freshReport()
                .filter(_ -> state.settings().forwarders().contains(node))
                .flatMap(report -> unknown(state, node, report));
        return Stream.concat(lacking(state, node::equals, now).stream(), own.stream())
                .toList();
    }

    private static List<String> lacking(NodeState state, Predicate<NodeId> matters, MonotonicTime now) {
        List<String> messages = new ArrayList<>();
        for (NodeId node : state.settings().forwarders()) {
            boolean othersMatter = state.settings().forwarders().stream()
                    .anyMatch(other -> !other.equals(node) && matters.test(other));
            ClusterViews.view(state, node, now)
                    .freshReport()
                    .filter(_ -> othersMatter)
                    .flatMap(report -> unknown(state, node, report).or(() -> known(node, report, matters)))
                    .ifPresent(messages::add);
        }
        return messages;
    }

    /** A node without a switch counts like one that is unreachable: it must be possible to take it out. */
    private static Optional<String> unknown(NodeState state, NodeId node, NodeReport report) {
        if (!report.datapath().connected() && !report.datapath().untried()) {
            return Optional.empty();
        }
        return report.datapath()
                .sourceNat()
                .map(SourceNatReport::unknownReason)
                .or(() -> Optional.of("it has not caught up with the Raft log")
                        .filter(_ -> ClusterViews.isBehind(state, report)
                                && state.cluster().model().hasSourceNatListener()))
                .filter(reason -> !reason.isEmpty())
                .map(reason ->
                        "%s does not know whether its source NAT connections are copied (%s)".formatted(node, reason));
    }

    private static Optional<String> known(NodeId node, NodeReport report, Predicate<NodeId> matters) {
        return report.datapath()
                .sourceNat()
                .map(copies -> copies.lacking().stream().filter(matters).collect(Collectors.toCollection(TreeSet::new)))
                .filter(nodes -> !nodes.isEmpty())
                .map(nodes ->
                        "%s has source NAT connections that are not copied to %s yet".formatted(node, names(nodes)));
    }

    private static String names(SortedSet<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }
}
