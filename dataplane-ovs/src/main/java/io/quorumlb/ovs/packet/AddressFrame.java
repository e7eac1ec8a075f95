package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.util.List;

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
}
