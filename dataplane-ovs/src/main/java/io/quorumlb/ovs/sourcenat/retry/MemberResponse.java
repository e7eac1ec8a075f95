package io.quorumlb.ovs.sourcenat.retry;

import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.IcmpError;
import io.quorumlb.ovs.packet.Icmpv6Repair;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.packet.PathResponse;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.sourcenat.RetryActions;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.util.Optional;

/**
 * A SYN-ACK, a reset or an ICMP error that responds to a SYN.
 *
 * @param asked the addresses and ports of that SYN, as far as the switch has translated the response back
 * @param sequence the sequence number of that SYN
 */
record MemberResponse(IncomingFrame packet, Tuple asked, boolean accepted, int sequence) {
    /** Parses a packet-in; empty if it does not concern TCP. */
    static Optional<MemberResponse> of(IncomingFrame packet, DatapathType datapath) {
        Optional<ReportedPacket> segment = ReportedPacket.of(packet);
        if (segment.isPresent()) {
            TcpHeader tcp = segment.get().tcp();
            return Optional.of(new MemberResponse(
                    packet, segment.get().tuple().reversed(), tcp.has(TcpHeader.SYN), tcp.acknowledgement() - 1));
        }
        byte[] frame = repaired(packet, datapath);
        return IcmpError.parse(frame)
                .filter(error -> error.protocol() == Tuple.TCP)
                .map(error -> new Tuple(
                        error.sender(), error.receiver(), Tuple.TCP, error.senderPort(), error.receiverPort()))
                .flatMap(asked -> PathResponse.parse(frame)
                        .filter(response -> response.outcome() == PathCheck.Outcome.REJECTED)
                        .map(response -> new MemberResponse(packet, asked, false, response.sequence())));
    }

    /** Returns the packet-out that lets a withheld packet continue to its client. */
    static OutgoingFrame passOn(IncomingFrame withheld, DatapathType datapath) {
        return new OutgoingFrame(
                repaired(withheld, datapath), RetryActions.toClient((int) withheld.register(Registers.OUT_PORT)));
    }

    private static byte[] repaired(IncomingFrame packet, DatapathType datapath) {
        byte[] frame = packet.frame();
        return datapath == DatapathType.NETDEV ? Icmpv6Repair.of(frame).orElse(frame) : frame;
    }
}
