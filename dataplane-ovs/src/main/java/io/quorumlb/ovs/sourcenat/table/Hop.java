package io.quorumlb.ovs.sourcenat.table;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.TcpHeader;
import java.util.List;

/**
 * The way from this switch to one end of a TCP connection.
 *
 * @param port the OpenFlow port
 */
public record Hop(int port, MacAddress local, MacAddress remote) {
    /**
     * Returns a segment to which an established connection responds with an ACK (RFC 9293, 3.10.7.4). That ACK has the
     * only sequence number with which the end accepts a reset (RFC 5961).
     *
     * @param flags with SYN, the segment passes stateful firewalls although it is outside the window
     */
    public OutgoingFrame probe(Tuple tuple, int flags) {
        return send(tuple, new TcpHeader(0, 0, flags));
    }

    public OutgoingFrame reset(Tuple tuple, int sequence) {
        return send(tuple, new TcpHeader(sequence, 0, TcpHeader.RST));
    }

    private OutgoingFrame send(Tuple tuple, TcpHeader header) {
        return new OutgoingFrame(Tuples.toFrame(tuple, local, remote).bytes(header), List.of(new Action.Output(port)));
    }
}
