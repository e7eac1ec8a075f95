package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.util.Optional;

/**
 * A unicast frame with which a VIP's owner tells another node's switch its ownership revision. It has the form of a
 * request for the VIP from the VIP, so it passes wherever the owner's announcements pass.
 *
 * <ul>
 *   <li>IPv4: a gratuitous ARP request. The target hardware address, which hosts ignore, holds the revision.
 *   <li>IPv6: a neighbour solicitation. The destination is a multicast group that no host joins, and its last 32 bits
 *       hold the revision.
 * </ul>
 *
 * @param destination the other node's MAC address
 * @param source the owner's MAC address
 * @param vip the address
 * @param revision the ownership revision, 1..2^32-1
 */
public record VipClaim(MacAddress destination, MacAddress source, IpAddress vip, long revision)
        implements AddressFrame {
    /** The width of a revision in the frame. */
    public static final int REVISION_BITS = 32;

    /** ff12::5155:0:0/96, transient groups of link-local scope. */
    private static final Ipv6Address GROUPS = new Ipv6Address(0xff12L << 48, 0x5155L << REVISION_BITS);

    /** Checks the range of the revision. */
    public VipClaim {
        if (revision <= 0 || revision >>> REVISION_BITS != 0) {
            throw new IllegalArgumentException(
                    "ownership revision %d of %s is outside 1..4294967295".formatted(revision, vip));
        }
    }

    /** Returns the claim as the ARP request or neighbour solicitation that carries it. */
    public AddressFrame carrier() {
        return switch (vip) {
            case Ipv4Address ipv4 ->
                new ArpFrame(
                        destination, source, ArpFrame.Operation.REQUEST, source, ipv4, new MacAddress(revision), ipv4);
            case Ipv6Address ipv6 ->
                new NeighbourFrame.Solicitation(
                        destination,
                        source,
                        ipv6,
                        new Ipv6Address(GROUPS.high(), GROUPS.low() | revision),
                        ipv6,
                        Optional.of(source));
        };
    }

    @Override
    public byte[] bytes() {
        return carrier().bytes();
    }
}
