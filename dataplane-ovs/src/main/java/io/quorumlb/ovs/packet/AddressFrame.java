package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.util.List;
import java.util.Optional;

/** An ARP or neighbour discovery frame. */
public sealed interface AddressFrame permits ArpFrame, NeighbourFrame, VipClaim {
    /** Returns the frame without its check sequence. */
    byte[] bytes();

    /** Returns the Ethernet destination. */
    MacAddress destination();

    /** Returns the Ethernet source. */
    MacAddress source();

    /** Returns IPv4 for ARP, and IPv6 for neighbour discovery. */
    default IpFamily family() {
        return switch (this) {
            case ArpFrame _ -> IpFamily.IPV4;
            case NeighbourFrame _ -> IpFamily.IPV6;
            case VipClaim claim -> claim.vip().family();
        };
    }

    /**
     * Returns a broadcast ARP request or a multicast neighbour solicitation.
     *
     * @throws IllegalArgumentException if the addresses have different families
     */
    static AddressFrame request(MacAddress mac, IpAddress source, IpAddress target) {
        return switch (target) {
            case Ipv4Address ipv4 when source instanceof Ipv4Address sender -> ArpFrame.request(mac, sender, ipv4);
            case Ipv6Address ipv6
            when source instanceof Ipv6Address sender -> NeighbourFrame.solicitation(mac, sender, ipv6);
            default -> throw new IllegalArgumentException("cannot resolve from %s to %s".formatted(source, target));
        };
    }

    /** Returns the frames that announce that {@code mac} now has {@code address}, in every form that hosts accept. */
    static List<AddressFrame> announcements(MacAddress mac, IpAddress address) {
        return switch (address) {
            case Ipv4Address ipv4 -> List.of(ArpFrame.announcement(mac, ipv4), ArpFrame.unsolicitedReply(mac, ipv4));
            case Ipv6Address ipv6 -> List.of(NeighbourFrame.announcement(mac, ipv6));
        };
    }

    /** Like {@link #announcements}, but without the router flag, as in the switch's responses for a VIP. */
    static List<AddressFrame> vipAnnouncements(MacAddress mac, IpAddress vip) {
        return vip instanceof Ipv6Address ipv6
                ? List.of(
                        hostAdvertisement(NeighbourFrame.announcement(mac, ipv6).destination(), mac, ipv6))
                : announcements(mac, vip);
    }

    /** Returns a VIP's announcement that is addressed to {@code mac} itself, for the host that shares the link. */
    static AddressFrame vipAnnouncementToSelf(MacAddress mac, IpAddress vip) {
        return switch (vip) {
            case Ipv4Address ipv4 -> new ArpFrame(mac, mac, ArpFrame.Operation.REPLY, mac, ipv4, mac, ipv4);
            case Ipv6Address ipv6 -> hostAdvertisement(mac, mac, ipv6);
        };
    }

    private static AddressFrame hostAdvertisement(MacAddress destination, MacAddress mac, Ipv6Address vip) {
        return new NeighbourFrame.Advertisement(
                destination,
                mac,
                vip,
                NeighbourFrame.ALL_NODES,
                vip,
                Optional.of(mac),
                new NeighbourFrame.Flags(false, false, true));
    }
}
