package io.quorumlb.consensus.model;

import java.util.Comparator;

/**
 * Identifies the gateway addresses of one node in one segment. These addresses always fail over together.
 *
 * @param home the preferred owner, to which the configuration assigns them
 */
public record GatewayId(int segmentId, NodeId home) implements Comparable<GatewayId> {
    private static final Comparator<GatewayId> ORDER =
            Comparator.comparingInt(GatewayId::segmentId).thenComparing(GatewayId::home);

    /** Orders by segment, then by node. */
    @Override
    public int compareTo(GatewayId other) {
        return ORDER.compare(this, other);
    }
}
