package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The addresses for which a controller responds on one link, in place of a dead owner's switch.
 *
 * @param port the switch's port towards the link
 * @param mac the node's MAC address on the link
 * @param sources the gateway and source addresses, which are advertised as routers
 */
public record ProvisionalResponses(int port, MacAddress mac, SortedSet<IpAddress> vips, SortedSet<IpAddress> sources) {

    public ProvisionalResponses {
        vips = Collections.unmodifiableSortedSet(new TreeSet<>(vips));
        sources = Collections.unmodifiableSortedSet(new TreeSet<>(sources));
    }

    public boolean contains(IpAddress address) {
        return vips.contains(address) || sources.contains(address);
    }

    /** Returns the response to an ARP request, a neighbour solicitation or a VIP's echo request; empty for any other frame. */
    public Optional<byte[]> respond(byte[] frame) {
        return ArpFrame.parse(frame)
                .flatMap(this::respondToArp)
                .or(() -> NeighbourFrame.parse(frame).flatMap(this::respondToSolicitation))
                .map(AddressFrame::bytes)
                .or(() -> ReceivedPacket.parse(frame)
                        .filter(packet -> isPing(packet, frame))
                        .flatMap(packet -> EchoRequest.replyTo(packet, frame)));
    }

    /** A request from the address itself is another host's announcement or claim. */
    private Optional<AddressFrame> respondToArp(ArpFrame arp) {
        boolean responds = arp.operation() == ArpFrame.Operation.REQUEST
                && isForNode(arp.destination(), arp.source())
                && contains(arp.target())
                && !arp.sender().equals(arp.target());
        if (!responds) {
            return Optional.empty();
        }
        MacAddress destination = arp.source();
        var sender = arp.target();
        MacAddress targetMac = arp.senderMac();
        var target = arp.sender();
        return Optional.of(new ArpFrame(destination, mac, ArpFrame.Operation.REPLY, mac, sender, targetMac, target));
    }

    private Optional<AddressFrame> respondToSolicitation(NeighbourFrame frame) {
        return frame instanceof NeighbourFrame.Solicitation request
                        && isForNode(request.destination(), request.source())
                        && contains(request.target())
                        && !request.sender().equals(request.target())
                ? Optional.of(request.advertisement(mac, sources.contains(request.target())))
                : Optional.empty();
    }

    /** A promiscuous interface also receives the frames that the network floods for other hosts. */
    private boolean isForNode(MacAddress destination, MacAddress source) {
        return source.isUnicast() && (destination.equals(mac) || (destination.value() >>> 40 & 1) == 1);
    }

    /** The node's own echo requests look for other hosts, and get no reply. */
    private boolean isPing(ReceivedPacket packet, byte[] frame) {
        return new FrameReader(packet.destinationMac()).mac().equals(mac)
                && vips.contains(IpAddress.ofBytes(packet.destination()))
                && !RoutedEcho.isFrom(mac, packet, frame);
    }
}
