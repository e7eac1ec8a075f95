package io.quorumlb.consensus.model;

import io.quorumlb.net.IpAddress;
import java.util.List;

/**
 * The owned VIPs that have the same preferred nodes, and therefore stay on one node.
 *
 * @param preferredNodes best first; may name nodes that have been removed
 * @param vips in address order
 */
public record VipGroup(List<NodeId> preferredNodes, List<IpAddress> vips) {
    public VipGroup {
        preferredNodes = List.copyOf(preferredNodes);
        vips = List.copyOf(vips);
    }
}
