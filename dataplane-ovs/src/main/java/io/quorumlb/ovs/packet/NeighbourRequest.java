package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;

/**
 * An ARP request or neighbour solicitation to send.
 *
 * @param interfaceName the node's internal port in the network
 * @param mac the node's MAC address on that port
 * @param source the node's local address on that port, of the same family as the target; the unspecified address for
 *     an ARP probe (RFC 5227) or duplicate address detection (RFC 4862)
 * @param target the address to resolve
 */
public record NeighbourRequest(String interfaceName, MacAddress mac, IpAddress source, IpAddress target) {
    /** Returns the request as a broadcast or multicast frame. */
    public byte[] frame() {
        return AddressFrame.request(mac, source, target).bytes();
    }

    /** Checks that both addresses have the same family. */
    public NeighbourRequest {
        if (source instanceof Ipv4Address != target instanceof Ipv4Address) {
            throw new IllegalArgumentException(
                    "source %s and target %s have different address families".formatted(source, target));
        }
    }
}
