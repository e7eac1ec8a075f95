package io.quorumlb.ovs.packet;

import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.util.Optional;

/** An Ethernet frame with a neighbour discovery message for IPv6 (RFC 4861), untagged, without extension headers. */
public sealed interface NeighbourFrame extends AddressFrame {
    /** All nodes on the link. */
    Ipv6Address ALL_NODES = new Ipv6Address(0xff02_0000_0000_0000L, 1);

    /** The multicast MAC address of {@link #ALL_NODES}. */
    MacAddress ALL_NODES_MAC = new MacAddress(0x3333_0000_0001L);

    /**
     * A neighbour solicitation.
     *
     * @param destination Ethernet destination
     * @param source Ethernet source
     * @param sender IPv6 source
     * @param receiver IPv6 destination
     * @param target the address to resolve
     * @param senderMac the sender's link-layer address; empty if the option is missing
     */
    record Solicitation(
            MacAddress destination,
            MacAddress source,
            Ipv6Address sender,
            Ipv6Address receiver,
            Ipv6Address target,
            Optional<MacAddress> senderMac)
            implements NeighbourFrame {

        /**
         * Returns the response of the host with a MAC address. A solicitation without a source address is duplicate address
         * detection, so its advertisement goes to all nodes (RFC 4861, 7.2.4).
         */
        public NeighbourFrame advertisement(MacAddress own, boolean router) {
            boolean hasSource = !sender.equals(new Ipv6Address(0, 0));
            return new Advertisement(
                    hasSource ? source : ALL_NODES_MAC,
                    own,
                    target,
                    hasSource ? sender : ALL_NODES,
                    target,
                    Optional.of(own),
                    new Flags(router, hasSource, true));
        }
    }

    /**
     * A neighbour advertisement.
     *
     * @param destination Ethernet destination
     * @param source Ethernet source
     * @param sender IPv6 source
     * @param receiver IPv6 destination
     * @param target the advertised address
     * @param targetMac the target's link-layer address; empty if the option is missing
     * @param flags router, solicited, override
     */
    record Advertisement(
            MacAddress destination,
            MacAddress source,
            Ipv6Address sender,
            Ipv6Address receiver,
            Ipv6Address target,
            Optional<MacAddress> targetMac,
            Flags flags)
            implements NeighbourFrame {}

    /**
     * Flags of an advertisement.
     *
     * @param router the sender is a router
     * @param solicited the advertisement responds to a solicitation
     * @param override the advertisement replaces a cached link-layer address
     */
    record Flags(boolean router, boolean solicited, boolean override) {}

    /** IPv6 source. */
    Ipv6Address sender();

    /** IPv6 destination. */
    Ipv6Address receiver();

    /** The target address. */
    Ipv6Address target();

    /** Returns a solicitation for the target, sent to its solicited-node multicast group. One from the unspecified address has no link-layer option (RFC 4861, 4.3). */
    static NeighbourFrame solicitation(MacAddress from, Ipv6Address sender, Ipv6Address target) {
        Ipv6Address group = solicitedNode(target);
        return new Solicitation(
                multicastMac(group),
                from,
                sender,
                group,
                target,
                sender.equals(new Ipv6Address(0, 0)) ? Optional.empty() : Optional.of(from));
    }

    /** Returns an unsolicited advertisement to all nodes: the router at {@code mac} now has {@code address}. */
    static NeighbourFrame announcement(MacAddress mac, Ipv6Address address) {
        return new Advertisement(
                ALL_NODES_MAC, mac, address, ALL_NODES, address, Optional.of(mac), new Flags(true, false, true));
    }

    /** Returns the solicited-node multicast group of an address (RFC 4291, section 2.7.1). */
    static Ipv6Address solicitedNode(Ipv6Address target) {
        return new Ipv6Address(0xff02_0000_0000_0000L, 0x0000_0001_ff00_0000L | (target.low() & 0xff_ffffL));
    }

    /** Returns the MAC address of a multicast group (RFC 2464, section 7). */
    static MacAddress multicastMac(Ipv6Address group) {
        return new MacAddress(0x3333_0000_0000L | (group.low() & 0xffff_ffffL));
    }

    /** Returns the frame with its checksum, 86 bytes, or 78 without link-layer address. */
    @Override
    default byte[] bytes() {
        return NeighbourCodec.encode(this);
    }

    /**
     * Parses a frame; empty if it is not a solicitation or advertisement directly in an untagged IPv6 packet, or breaks
     * a rule of RFC 4861, section 7.1: hop limit 255, code 0, checksum, lengths, no multicast target.
     */
    static Optional<NeighbourFrame> parse(byte[] frame) {
        return NeighbourCodec.decode(frame);
    }
}
