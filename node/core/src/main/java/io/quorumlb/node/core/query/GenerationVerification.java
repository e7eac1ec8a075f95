package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.NodeId;
import java.util.List;

/**
 * The nodes that have verified a revision and one generation of a pool.
 *
 * @param complete true if every reachable node in service has verified it, and these nodes are a majority or all nodes
 *     in service
 * @param generation the generation number; 0 if only a revision was requested
 * @param verifiedBy the nodes whose switch holds this generation or a later one
 * @param missing the other nodes
 */
public record GenerationVerification(
        boolean complete, long generation, List<NodeId> verifiedBy, List<Missing> missing) {
    /**
     * A node that has not verified them.
     *
     * @param node the node
     * @param reachable true if its record is fresh
     * @param reason a human-readable reason
     */
    public record Missing(NodeId node, boolean reachable, String reason) {}

    public GenerationVerification {
        verifiedBy = List.copyOf(verifiedBy);
        missing = List.copyOf(missing);
    }
}
