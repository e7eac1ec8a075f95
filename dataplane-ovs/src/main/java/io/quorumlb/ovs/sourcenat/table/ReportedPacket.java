package io.quorumlb.ovs.sourcenat.table;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import java.util.Optional;

/**
 * A packet that a flow of source NAT has sent to the controller.
 *
 * @param tuple its addresses and ports, after the translations so far
 * @param tcp without flags for UDP
 */
public record ReportedPacket(IncomingFrame frame, TransportFrame headers, Tuple tuple, TcpHeader tcp) {
    /** Returns the packet; empty if it is neither TCP nor UDP between two hosts. */
    public static Optional<ReportedPacket> of(IncomingFrame frame) {
        byte[] bytes = frame.frame();
        return TransportFrame.parse(bytes)
                .map(headers -> new ReportedPacket(
                        frame,
                        headers,
                        Tuples.of(headers),
                        TcpHeader.parse(bytes).orElse(new TcpHeader(0, 0, 0))));
    }

    public boolean isKind(Cookie.Kind kind) {
        return Cookie.isKind(frame.cookie(), kind);
    }

    public boolean isReply() {
        return (frame.register(Field.CT_STATE) & ConntrackState.REPLY) != 0;
    }

    /** Returns the FINs that this packet itself carries. */
    Fins fins() {
        if (tcp.has(TcpHeader.RST)) {
            return Fins.BOTH;
        }
        return !tcp.has(TcpHeader.FIN) ? Fins.NONE : isReply() ? Fins.MEMBER : Fins.CLIENT;
    }

    /** Returns the original direction of the entry that the packet has passed last. */
    public Tuple original() {
        return new Tuple(
                address(Field.CT_IPV4_SRC, Field.CT_IPV6_SRC),
                address(Field.CT_IPV4_DST, Field.CT_IPV6_DST),
                tuple.protocol(),
                (int) frame.register(Field.CT_TP_SRC),
                (int) frame.register(Field.CT_TP_DST));
    }

    /** Returns the client-side entry that the packet has passed last, which translates requests as given. */
    public ClientSide clientSide(Tuple translated, int secondsLeft) {
        return ClientSide.of(
                original(),
                translated,
                (int) frame.register(Field.CT_MARK),
                frame.high(Field.CT_LABEL),
                frame.register(Field.CT_LABEL),
                true,
                secondsLeft);
    }

    /** Returns the way back to the packet's sender. */
    public Hop back() {
        return new Hop(frame.port(), headers.destination(), headers.source());
    }

    private IpAddress address(Field ipv4, Field ipv6) {
        return tuple.source().family() == IpFamily.IPV4
                ? new Ipv4Address((int) frame.register(ipv4))
                : new Ipv6Address(frame.high(ipv6), frame.register(ipv6));
    }
}
