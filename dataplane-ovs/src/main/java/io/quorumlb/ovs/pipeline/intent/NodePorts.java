package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.net.IpAddress;
import java.util.List;

/**
 * The cluster's own TCP ports, which no range of a listener forwards to a node.
 *
 * @param addresses the committed address of each node
 * @param ports the ports on which every node listens
 */
public record NodePorts(List<IpAddress> addresses, List<Integer> ports) {
    /** No port is closed. */
    public static final NodePorts NONE = new NodePorts(List.of(), List.of());

    public NodePorts {
        addresses = List.copyOf(addresses);
        ports = List.copyOf(ports);
    }
}
