package io.quorumlb.ovs.sourcenat.reset;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.RESET;

import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles the resets with which members reject the ACK of a young connection, and which the switch withholds. A distant
 * client repeats its SYN before the SYN-ACK arrives. If its packets move in between, two nodes open a handshake, and the
 * ACK for the first one reaches the second.
 */
public final class RejectedAcks {
    private RejectedAcks() {}

    /**
     * Deletes the rejected connections, and provokes another ACK. That is an {@linkplain UnknownPackets unknown packet}: it
     * completes a peer's handshake, or else the client is reset. If a copy has arrived meanwhile, its member decides.
     */
    public static void retry(NatContext context, List<ReportedPacket> resets) throws DatapathException {
        List<ClientSide> deletions = new ArrayList<>();
        List<PacketInResponse> probes = new ArrayList<>();
        for (Optional<ClientSide> found : context.table()
                .clientSides(
                        resets.stream().map(ReportedPacket::original).distinct().toList())) {
            found.ifPresent(client -> {
                if (!client.state().isCopied()) {
                    // The connection log takes its reason from the mark.
                    deletions.add(client.marked(CLOSED | RESET, 0));
                }
                probes.add(context.scope()
                        .toClient(client)
                        .probe(client.request().reversed(), TcpHeader.SYN | TcpHeader.ACK));
            });
        }
        context.table().delete(deletions);
        context.bridge().execute(probes);
    }
}
