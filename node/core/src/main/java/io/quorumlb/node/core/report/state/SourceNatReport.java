package io.quorumlb.node.core.report.state;

import io.quorumlb.consensus.model.NodeId;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A node's report on the copies of the source NAT connections that it has opened.
 *
 * @param unprotected the lasting connections that another forwarding node lacks; without such a node, all of them. While
 *     the number is unknown, at least 1, so that a reader of only this number does not take it for good
 * @param lacking the live nodes that lack some, whether they forward or not. While the number is unknown, all live nodes
 * @param unknownReason empty if the number is known
 */
public record SourceNatReport(long unprotected, SortedSet<NodeId> lacking, String unknownReason) {
    public SourceNatReport {
        lacking = Collections.unmodifiableSortedSet(new TreeSet<>(lacking));
    }
}
