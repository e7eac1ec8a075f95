package io.quorumlb.ovs.sourcenat.table;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.LABEL_HIGH_PROBED;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.flow.Ports;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.util.List;

/**
 * The packet-outs and deletions that write the entries of the userspace datapath. Each packet's own {@code ct} actions name
 * the translation, so no flow is involved.
 */
public record EntryPackets(ConntrackZones zones) {
    private static final MacAddress NO_ADDRESS = new MacAddress(0);

    /** Conntrack gives a connection its long timeout only after packets in both directions. */
    List<PacketInResponse> create(NatConnection connection) {
        ClientSide client = connection.client();
        OutgoingFrame request = write(connection, client.mark(), -1);
        OutgoingFrame reply =
                packet(connection.reply(), TcpHeader.ACK, pass(zones.memberSide()), pass(zones.clientSide()));
        return client.state().isClosed() ? List.of(request, reply, close(client)) : List.of(request, reply, request);
    }

    /** Writes the label and some bits of the mark, and restarts the timeout. */
    OutgoingFrame write(NatConnection connection, int value, int mask) {
        ClientSide client = connection.client();
        return commit(
                connection,
                List.of(
                        new Action.SetField(Field.CT_MARK, Integer.toUnsignedLong(value), Integer.toUnsignedLong(mask)),
                        Action.SetField.wide(Field.CT_LABEL, client.labelHigh(), client.labelLow())));
    }

    /** See {@link NatTable#awaitResponses}. */
    OutgoingFrame awaitResponse(NatConnection connection) {
        return commit(
                connection,
                List.of(
                        new Action.SetField(Field.CT_MARK, KNOWN, KNOWN),
                        new Action.SetField(Field.CT_LABEL, LABEL_HIGH_PROBED, 0, LABEL_HIGH_PROBED, 0)));
    }

    private OutgoingFrame commit(NatConnection connection, List<Action> state) {
        Tuple reply = connection.reply();
        return packet(
                connection.client().request(),
                TcpHeader.ACK,
                new Action.Conntrack(zones.clientSide(), Action.Conntrack.NO_RECIRCULATION, true, state)
                        .with(Nat.destination(reply.source(), reply.sourcePort())),
                new Action.Conntrack(
                                zones.memberSide(),
                                Action.Conntrack.NO_RECIRCULATION,
                                true,
                                List.of(new Action.SetField(Field.CT_MARK, KNOWN)))
                        .with(Nat.source(reply.destination(), reply.destinationPort(), reply.destinationPort())));
    }

    /** After a reset, conntrack lets a SYN replace the entries. */
    OutgoingFrame close(ClientSide client) {
        return packet(
                client.request(), TcpHeader.RST | TcpHeader.ACK, pass(zones.clientSide()), pass(zones.memberSide()));
    }

    /** Sets both FIN bits of a client side that is still a copy. */
    OutgoingFrame markClosed(ClientSide client) {
        return packet(
                client.request(),
                TcpHeader.ACK | (client.wasReset() ? TcpHeader.RST : TcpHeader.FIN),
                new Action.Conntrack(zones.clientSide(), PipelineTable.REPORT.id()));
    }

    /** Makes the switch report a client side, whose translated source port it has chosen. */
    OutgoingFrame report(ClientSide client) {
        return packet(
                client.request(),
                TcpHeader.ACK,
                new Action.Conntrack(zones.clientSide(), PipelineTable.REPORT.id()).with(Nat.EXISTING));
    }

    /** Returns true for the result of {@link #report}. */
    static boolean isOwn(ReportedPacket packet) {
        return packet.frame().port() == Ports.controller();
    }

    List<PacketInResponse> deleteClientSide(Tuple original) {
        return delete(zones.clientSide(), original);
    }

    List<PacketInResponse> deleteMemberSide(Tuple original) {
        return delete(zones.memberSide(), original);
    }

    /** The switch takes port 0 for a wildcard. Such an entry is left to its timeout. */
    public static List<PacketInResponse> delete(int zone, Tuple tuple) {
        return tuple.sourcePort() == 0 || tuple.destinationPort() == 0
                ? List.of()
                : List.of(new PacketInResponse.FlushConnection(
                        zone,
                        tuple.source(),
                        tuple.destination(),
                        tuple.protocol(),
                        tuple.sourcePort(),
                        tuple.destinationPort()));
    }

    private static Action pass(int zone) {
        return new Action.Conntrack(zone, Action.Conntrack.NO_RECIRCULATION).with(Nat.EXISTING);
    }

    private static OutgoingFrame packet(Tuple tuple, int flags, Action... actions) {
        return new OutgoingFrame(Tuples.toFrame(tuple, NO_ADDRESS, NO_ADDRESS).bytes(flags), List.of(actions));
    }
}
