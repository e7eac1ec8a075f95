package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;

/**
 * An entry to write to the kernel's neighbour table.
 *
 * @param interfaceName the node's internal port in the network
 * @param address IP address
 * @param mac MAC address
 * @param lifetime lifetime of the entry
 */
public record NeighbourEntry(String interfaceName, IpAddress address, MacAddress mac, Lifetime lifetime) {
    /** The lifetime of an entry. */
    public enum Lifetime {
        /** The kernel may replace the entry with one that it learns. */
        DYNAMIC,
        /**
         * Like {@link #DYNAMIC}, but it replaces neither a permanent entry nor one with another MAC address. The kernel
         * then sends no request for the address for at least 20 s.
         */
        RENEWED,
        /** The entry stays until it is overwritten. */
        PERMANENT
    }
}
