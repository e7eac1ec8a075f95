package io.quorumlb.ovs.sourcenat.retry;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.sourcenat.RetryActions;
import io.quorumlb.ovs.pipeline.sourcenat.RetryActions.Route;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.EntryPackets;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import io.quorumlb.ovs.sourcenat.table.Tuples;
import java.util.ArrayList;
import java.util.List;

/** Collects the packet-outs and the deletions of entries for retried handshakes. The switch executes them in order. */
final class RetryPackets {
    private static final MacAddress NO_ADDRESS = new MacAddress(0);

    private final NatContext context;
    private final List<PacketInResponse> output = new ArrayList<>();

    RetryPackets(NatContext context) {
        this.context = context;
    }

    void add(OutgoingFrame frame) {
        output.add(frame);
    }

    void passOn(IncomingFrame withheld) {
        add(MemberResponse.passOn(withheld, intent().datapath()));
    }

    /** Sends the client's own SYN, with all its options, to another member. */
    void sendTrial(ReportedPacket syn, Route route) {
        add(new OutgoingFrame(syn.frame().frame(), actions().trial(route)));
    }

    /** Ends the handshake of a member that has accepted a SYN with this sequence number. */
    void reset(Route route, int sequence) {
        add(new OutgoingFrame(
                segment(route.asked(), new TcpHeader(sequence + 1, 0, TcpHeader.RST)),
                actions().reset(route)));
    }

    /** Replaces the entry of a refused handshake, so that the client's next SYN reaches the controller. */
    void park(MemberResponse refusal, Route route) {
        Tuple request = refusal.asked();
        IncomingFrame packet = refusal.packet();
        deleteClientSide(request);
        add(new OutgoingFrame(
                segment(request, new TcpHeader(refusal.sequence(), 0, TcpHeader.SYN)),
                actions().park(request, route, packet.destination(), (int) packet.register(Registers.OUT_PORT))));
    }

    /** Gives a connection to the member that has accepted its trial, and passes the SYN-ACK to the client. */
    void open(Tuple request, ReportedPacket syn, Route route, IncomingFrame synAck) {
        ClientSide client = syn.clientSide(route.asked(), 0);
        deleteClientSide(request);
        // A closed connection to another VIP may have the same translation, and would get the SYN-ACK.
        deleteClientSide(route.asked().reversed());
        add(new OutgoingFrame(syn.frame().frame(), actions().open(request, route, client.sender(), client.port())));
        output.add(new PacketInResponse.Reinject(
                synAck.port(), new OutgoingFrame(synAck.frame(), actions().accept())));
    }

    void deleteClientSide(Tuple tuple) {
        output.addAll(EntryPackets.delete(intent().zones().clientSide(), tuple));
    }

    /** The client repeats its SYN after a loss, and waiting for a busy switch would hold up the copies. */
    void flush() {
        if (!output.isEmpty()) {
            List<PacketInResponse> requests = List.copyOf(output);
            output.clear();
            context.bridge().send(requests);
        }
    }

    private static byte[] segment(Tuple tuple, TcpHeader header) {
        return Tuples.toFrame(tuple, NO_ADDRESS, NO_ADDRESS).bytes(header);
    }

    private RetryActions actions() {
        return new RetryActions(intent());
    }

    private SwitchIntent intent() {
        return context.scope().rules().intent();
    }
}
