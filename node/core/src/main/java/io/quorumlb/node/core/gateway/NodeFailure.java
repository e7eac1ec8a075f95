package io.quorumlb.node.core.gateway;

/**
 * The reason why a node must own neither gateways nor VIPs.
 *
 * @param text a predicate for the node's name, for example {@code is in maintenance}
 * @param silent true if the node has stopped sending gossip
 */
public record NodeFailure(String text, boolean silent) {
    /** Returns a failure other than silence. */
    public static NodeFailure of(String text) {
        return new NodeFailure(text, false);
    }
}
