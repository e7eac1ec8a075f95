package io.quorumlb.ovs.sourcenat.copy;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.EntryPackets;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A peer can open connections while this node has its source address, for example just after its maintenance. This switch
 * relays only unknown replies, so a leftover entry would capture those of the next connection with its source port.
 */
public final class ReusedSourcePorts {
    private ReusedSourcePorts() {}

    /** Deletes what earlier connections have left on the ports of some SYN-ACKs. Their retransmissions are then relayed. */
    public static void free(NatContext context, List<ReportedPacket> synAcks) throws DatapathException {
        // A probe has the sequence number 0, and its check still needs the entries.
        List<Tuple> replies = synAcks.stream()
                .filter(packet -> packet.tcp().acknowledgement() != 1)
                .map(ReportedPacket::tuple)
                .distinct()
                .toList();
        List<Optional<NatConnection>> found = context.table().byReply(replies);
        int memberSide = context.scope().rules().intent().zones().memberSide();
        List<ClientSide> closed = new ArrayList<>();
        List<PacketInResponse> orphans = new ArrayList<>();
        for (int index = 0; index < replies.size(); index++) {
            Optional<ClientSide> earlier = found.get(index).map(NatConnection::client);
            earlier.filter(client ->
                            client.state().isClosed() && !context.table().isReopened(client))
                    .ifPresent(closed::add);
            if (earlier.isEmpty()) {
                // The table does not find a member side whose client port has been reused.
                orphans.addAll(EntryPackets.delete(memberSide, replies.get(index)));
            }
        }
        context.table().delete(closed);
        context.bridge().execute(orphans);
    }
}
