package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.state.NodeRecord;
import io.quorumlb.node.core.report.state.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The cluster as seen from one node's gossip records.
 *
 * @param converged true if every node is reachable and has verified the current revision and every pool's current
 *     generation; nodes in maintenance do not count, and a witness only has to follow the Raft log
 * @param summary a one-line summary, for example {@code CONVERGED 3/3}
 * @param nodes every node of the cluster, by ID
 * @param voters the nodes that vote
 */
public record ClusterView(boolean converged, String summary, List<NodeView> nodes, List<NodeId> voters) {
    /**
     * One node of the cluster.
     *
     * @param node the node's ID
     * @param reachable true if its record is fresh
     * @param age the age of its record; zero if none was received
     * @param record the last record; empty if none was received
     */
    public record NodeView(NodeId node, boolean reachable, Duration age, Optional<NodeRecord> record) {
        /** Returns the node's report if the node is reachable. */
        public Optional<NodeReport> freshReport() {
            return record.filter(_ -> reachable).map(NodeRecord::report);
        }
    }

    public ClusterView {
        nodes = List.copyOf(nodes);
        voters = List.copyOf(voters);
    }
}
