package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;

/**
 * An address on one of the node's networks.
 *
 * @param interfaceName the node's internal port on that network
 * @param address the address of a member or next hop
 */
public record NeighbourKey(String interfaceName, IpAddress address) implements Comparable<NeighbourKey> {
    /** Orders by interface, then by address. */
    @Override
    public int compareTo(NeighbourKey other) {
        int byInterface = interfaceName.compareTo(other.interfaceName);
        return byInterface != 0 ? byInterface : address.compareTo(other.address);
    }
}
