package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;

/**
 * An ARP or ND update: a reported MAC address for an IP address.
 *
 * @param interfaceName the node's internal port in the network
 * @param address the IP address
 * @param mac the reported MAC address
 * @param origin the source of the update
 */
public record NeighbourUpdate(String interfaceName, IpAddress address, MacAddress mac, Origin origin) {
    /** The source of an update. */
    public enum Origin {
        /** A host's reply to a request. */
        NETWORK,
        /** A host's own request or announcement. It does not show that the host receives this node's frames. */
        UNSOLICITED,
        /** The kernel's neighbour table. */
        KERNEL
    }
}
