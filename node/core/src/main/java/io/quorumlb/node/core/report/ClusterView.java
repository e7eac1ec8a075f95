package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.record.NodeRecord;
import io.quorumlb.node.core.state.record.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The cluster as one node has heard it.
 *
 * @param converged true if every node is reachable and has proven every pool's current generation; nodes in maintenance do not count
 * @param verdict one line for people, for example {@code CONVERGED 3/3}
 * @param nodes every node of the cluster, by id
 */
public record ClusterView(boolean converged, String verdict, List<NodeView> nodes) {
    /**
     * One node.
     *
     * @param node which
     * @param reachable true if its record is fresh
     * @param age age of its record, zero if none was heard
     * @param record the last record; empty if none was heard
     */
    public record NodeView(NodeId node, boolean reachable, Duration age, Optional<NodeRecord> record) {
        /** Returns what a node that is reachable says of itself. */
        public Optional<NodeReport> freshReport() {
            return record.filter(_ -> reachable).map(NodeRecord::report);
        }
    }

    /** Copies the list. */
    public ClusterView {
        nodes = List.copyOf(nodes);
    }
}
