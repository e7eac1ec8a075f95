package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.record.NodeReport;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Nodes that the leader hears, and that look for one. A leader that gives a frozen node a snapshot may wait for its answer for good, and
 * sends it nothing any more; who leads next begins anew with it. A leader gives way once for each such node: if that does not help, the
 * way to the node is broken.
 */
final class UnservedNodes {
    /** A node that has just started, or another election, takes a few seconds. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private UnservedNodes() {}

    /** Returns a node that another leader might serve. */
    static Optional<NodeId> look(StepContext step) {
        NodeState state = step.state();
        SortedMap<NodeId, MonotonicTime> unserved = new TreeMap<>();
        SortedSet<NodeId> left = new TreeSet<>(step.duties.leftFor());
        for (NodeId node : state.settings().nodes()) {
            if (node.equals(step.settings.self())) {
                continue;
            }
            Optional<NodeReport> report =
                    ClusterViews.view(state, node, step.now).freshReport();
            if (report.filter(UnservedNodes::searches).isPresent()) {
                unserved.put(node, step.duties.unserved().getOrDefault(node, step.now));
            } else if (report.isPresent()) {
                left.remove(node);
            }
        }
        step.duties = step.duties.withUnserved(unserved).withLeftFor(left);
        return unserved.entrySet().stream()
                .filter(entry ->
                        step.now.since(entry.getValue()).compareTo(LIMIT) > 0 && !left.contains(entry.getKey()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    static boolean searches(NodeReport report) {
        return report.leadership() instanceof Leadership.Searching;
    }
}
