package io.quorumlb.ovs.install;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.NeighbourFrame;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import java.util.Optional;

/** Responds to neighbour solicitations for VIPs and gateway addresses where the datapath cannot. */
final class SolicitationResponder {
    private static final Ipv6Address UNSPECIFIED = new Ipv6Address(0, 0);

    private SolicitationResponder() {}

    /**
     * Returns the advertisement, or empty if the node does not own the target address on that port.
     *
     * @param port input port of the solicitation
     */
    static Optional<byte[]> respond(int port, byte[] frame, SwitchIntent intent) {
        return NeighbourFrame.parse(frame)
                .flatMap(parsed -> parsed instanceof NeighbourFrame.Solicitation solicitation
                        ? respondTo(port, solicitation, intent)
                        : Optional.empty());
    }

    private static Optional<byte[]> respondTo(int port, NeighbourFrame.Solicitation solicitation, SwitchIntent intent) {
        IpAddress target = solicitation.target();
        for (SegmentPort segment : intent.segments().values()) {
            boolean gateway = segment.gateways().contains(target);
            if (segment.port().number() == port && (gateway || segment.answers(target))) {
                return Optional.of(advertisement(solicitation, segment.port().mac(), gateway));
            }
        }
        boolean routedVip = port == intent.uplink().number()
                && intent.segmentOf(target).isEmpty()
                && intent.listeners().stream().map(ServedListener::vip).anyMatch(target::equals);
        return routedVip
                ? Optional.of(advertisement(solicitation, intent.uplink().mac(), false))
                : Optional.empty();
    }

    /**
     * A solicitation without a source address is duplicate address detection, so its advertisement goes to all nodes
     * (RFC 4861, 7.2.4).
     */
    private static byte[] advertisement(NeighbourFrame.Solicitation solicitation, MacAddress own, boolean router) {
        boolean hasSource = !solicitation.sender().equals(UNSPECIFIED);
        return new NeighbourFrame.Advertisement(
                        hasSource ? solicitation.source() : NeighbourFrame.ALL_NODES_MAC,
                        own,
                        solicitation.target(),
                        hasSource ? solicitation.sender() : NeighbourFrame.ALL_NODES,
                        solicitation.target(),
                        Optional.of(own),
                        new NeighbourFrame.Flags(router, hasSource, true))
                .bytes();
    }
}
