package io.quorumlb.ovs.sourcenat.reset;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.RESET;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the ACKs that do not fit their young connection. A client repeats its SYN if either end is distant. If its packets
 * move in between, two nodes open a handshake, and the ACK for the first one reaches the second. The switch then withholds
 * the member's reset, or the ACK itself if that precedes the second SYN-ACK.
 */
public final class RejectedAcks {
    private RejectedAcks() {}

    /**
     * Deletes the rejected connections, and provokes another ACK. That is an {@linkplain UnknownPackets unknown packet}: it
     * completes a peer's handshake, or else the client is reset. If a copy has arrived meanwhile, its member decides.
     */
    public static void retry(NatContext context, List<ReportedPacket> withheld) throws DatapathException {
        Map<Tuple, ReportedPacket> byRequest = new LinkedHashMap<>();
        withheld.forEach(packet -> byRequest.put(packet.original(), packet));
        Iterator<Optional<ClientSide>> found =
                context.table().clientSides(List.copyOf(byRequest.keySet())).iterator();
        List<ClientSide> deletions = new ArrayList<>();
        List<PacketInResponse> probes = new ArrayList<>();
        for (ReportedPacket packet : byRequest.values()) {
            Optional<ClientSide> known = found.next();
            // The userspace datapath finds no handshake, so a later ACK has completed a known one. Its member decides.
            Optional<ClientSide> rejected = packet.isReply()
                    ? known
                    : Optional.of(packet.clientSide(packet.tuple(), 0))
                            .filter(_ -> known.isEmpty() || known.get().state().isClosed());
            rejected.ifPresent(client -> {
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
