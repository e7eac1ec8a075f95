package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.pipeline.intent.Port;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The forms in which a node advertises that it has an address. No form reaches every host. */
public enum Advertisement {
    /** A gratuitous ARP request, or an unsolicited neighbour advertisement. */
    GRATUITOUS,
    /**
     * An ordinary request from the address to each router. A router that ignores the other forms still learns its
     * sender (RFC 826; RFC 4861, 7.2.3). With ARP, so does every host that has an entry for the sender.
     */
    ROUTER_REQUEST,
    /** A gratuitous ARP reply. IPv6 has no such form, and repeats the first. */
    REPLY;

    private static final int ROUTERS_MAX = 3;

    /** Returns the frames for a VIP, a gateway address or a source address on a segment's port. */
    public List<AddressFrame> frames(StepContext step, Port port, IpAddress address) {
        boolean vip = step.log().cluster().model().hasVip(address);
        List<AddressFrame> unsolicited = vip
                ? AddressFrame.vipAnnouncements(port.mac(), address)
                : AddressFrame.announcements(port.mac(), address);
        return switch (this) {
            // On a shared link the node's own host may be a client too, and it does not receive its own broadcasts.
            case GRATUITOUS ->
                vip && port.shared()
                        ? List.of(unsolicited.getFirst(), AddressFrame.vipAnnouncementToSelf(port.mac(), address))
                        : List.of(unsolicited.getFirst());
            case ROUTER_REQUEST ->
                step.log().cluster().model().segmentOf(address).stream()
                        .flatMap(segment -> routers(step, segment, address).stream())
                        .map(router -> AddressFrame.request(port.mac(), address, router))
                        .toList();
            case REPLY -> List.of(unsolicited.getLast());
        };
    }

    /**
     * Returns the segment's router, and the next hop and the gateways of the host's routes on its link. Other routers
     * receive the ARP broadcasts too, and with IPv6 a solicitation for the subnet-router anycast address.
     */
    private static List<IpAddress> routers(StepContext step, Segment segment, IpAddress address) {
        Attachment link = step.settings().segments().get(segment.name());
        Segment.Network network = segment.network(address.family()).orElse(null);
        if (link == null || network == null) {
            return List.of();
        }
        Optional<IpAddress> nextHop = Optional.ofNullable(
                        step.settings().nextHops().get(address.family()))
                .filter(_ -> link.equals(step.settings().uplink()));
        Stream<IpAddress> gateways = step.network().view().stream()
                .flatMap(view -> view.hostRoutes().on(link.interfaceName()).values().stream())
                .flatMap(Optional::stream)
                .filter(gateway -> gateway.family() == address.family());
        List<IpAddress> routers =
                new ArrayList<>(Stream.concat(Stream.concat(network.router().stream(), nextHop.stream()), gateways)
                        .distinct()
                        .limit(ROUTERS_MAX)
                        .toList());
        IpPrefix prefix = network.prefix();
        if (!(prefix.network() instanceof Ipv4Address(int bits))) {
            routers.add(prefix.network());
        } else if (routers.isEmpty()) {
            // The usual address of a router. Any target but the sender makes the request an ordinary one.
            var first = new Ipv4Address(bits + 1);
            routers.add(first.equals(address) ? new Ipv4Address(bits + 2) : first);
        }
        return List.copyOf(routers);
    }
}
