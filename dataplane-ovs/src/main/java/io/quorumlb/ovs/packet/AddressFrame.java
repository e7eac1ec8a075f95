package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.util.List;
import java.util.Optional;

/** An ARP or neighbour discovery frame. */
public sealed interface AddressFrame permits ArpFrame, NeighbourFrame, VipClaim {
    /** Returns the frame without its check sequence. */
    byte[] bytes();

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
