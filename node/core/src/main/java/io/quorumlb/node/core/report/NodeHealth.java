package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.NodeId;

/**
 * Whether a node forwards its share of the traffic, as seen from this node.
 *
 * @param node the node
 * @param serving true if it exports at least one VIP over an Established BGP session, or there is nothing to announce; for a witness, true if it
 *     votes
 * @param maintenance true if an operator took it out of traffic, which is not a fault
 * @param mismatchedPools the number of pools for which it built a different table than the committed one
 * @param reason a human-readable description of the problem; empty if there is none
 * @param witness true if it has no share of the traffic
 */
public record NodeHealth(
        NodeId node, boolean serving, boolean maintenance, int mismatchedPools, String reason, boolean witness) {
    /** Creates the status of a forwarder. */
    public NodeHealth(NodeId node, boolean serving, boolean maintenance, int mismatchedPools, String reason) {
        this(node, serving, maintenance, mismatchedPools, reason, false);
    }
}
