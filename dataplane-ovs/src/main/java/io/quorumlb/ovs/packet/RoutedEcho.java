package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.util.Arrays;
import java.util.Optional;

/**
 * An echo request that a router must route back into the segment. Its payload names the sending node, because a router
 * with hairpin NAT replaces the source address and may replace the identifier.
 *
 * @param router the router's MAC address
 * @param node the sending node's MAC address
 * @param sender the node's local address, of the target's family
 */
public record RoutedEcho(MacAddress router, MacAddress node, IpAddress sender, IpAddress target) {
    /** "qlbr" in ASCII. */
    private static final int MAGIC = 0x716c6272;

    private static final int SIGNATURE_BYTES = 10;

    /** Returns the frame with an identifier and sequence number. */
    public byte[] bytes(int token) {
        return new EchoRequest(router, node, sender, target, token).bytes(signature(node));
    }

    /**
     * Returns an ARP request or neighbour solicitation from the target to the router alone. The router then sends the
     * target's packets to this node, and no other host changes its cache.
     */
    public AddressFrame introduction(IpAddress routerAddress) {
        return switch (target) {
            case Ipv4Address own -> ArpFrame.request(router, node, own, (Ipv4Address) routerAddress);
            case Ipv6Address own -> {
                var receiver = (Ipv6Address) routerAddress;
                yield new NeighbourFrame.Solicitation(router, node, own, receiver, receiver, Optional.of(node));
            }
        };
    }

    /** Returns true if a received echo request has the payload of a node's own. */
    static boolean isFrom(MacAddress node, ReceivedPacket packet, byte[] frame) {
        int from = packet.transportAt() + EchoRequest.ECHO_HEADER_BYTES;
        int to = from + SIGNATURE_BYTES;
        return to <= frame.length && Arrays.equals(frame, from, to, signature(node), 0, SIGNATURE_BYTES);
    }

    private static byte[] signature(MacAddress node) {
        return new FrameWriter(SIGNATURE_BYTES).uint32(MAGIC).mac(node).frame();
    }
}
