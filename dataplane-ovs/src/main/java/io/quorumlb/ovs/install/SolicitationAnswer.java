package io.quorumlb.ovs.install;

import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.NeighbourFrame;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import java.util.Optional;

/** Responds to neighbour solicitations for VIPs and gateway addresses where the datapath cannot. */
final class SolicitationAnswer {
    private static final Ipv6Address UNSPECIFIED = new Ipv6Address(0, 0);

    private SolicitationAnswer() {}

    /**
     * Returns the advertisement, or empty if the node does not own the target address on that port.
     *
     * @param port input port of the solicitation
     */
    static Optional<byte[]> to(int port, byte[] frame, SwitchIntent intent) {
        return NeighbourFrame.parse(frame)
                .flatMap(question -> question instanceof NeighbourFrame.Solicitation asked
                        ? answer(port, asked, intent)
                        : Optional.empty());
    }

    private static Optional<byte[]> answer(int port, NeighbourFrame.Solicitation asked, SwitchIntent intent) {
        if (port == intent.uplink().number()) {
            return intent.listeners().stream()
                    .map(ServedListener::vip)
                    .filter(asked.target()::equals)
                    .findFirst()
                    .map(_ -> advertised(asked, intent.uplink().mac(), false));
        }
        return intent.segments().values().stream()
                .filter(segment ->
                        segment.port().number() == port && segment.gateways().contains(asked.target()))
                .findFirst()
                .map(segment -> advertised(asked, segment.port().mac(), true));
    }

    /**
     * A solicitation without a source address is duplicate address detection, so its advertisement goes to all nodes
     * (RFC 4861, 7.2.4).
     */
    private static byte[] advertised(NeighbourFrame.Solicitation asked, MacAddress own, boolean router) {
        boolean known = !asked.sender().equals(UNSPECIFIED);
        return new NeighbourFrame.Advertisement(
                        known ? asked.source() : NeighbourFrame.ALL_NODES_MAC,
                        own,
                        asked.target(),
                        known ? asked.sender() : NeighbourFrame.ALL_NODES,
                        asked.target(),
                        Optional.of(own),
                        new NeighbourFrame.Flags(router, known, true))
                .bytes();
    }
}
