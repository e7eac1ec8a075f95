package io.quorumlb.ovs.sourcenat.peer;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;

/**
 * A source NAT connection as one node describes it to another.
 *
 * @param request from the client to the VIP
 * @param reply from the member to the source address and port
 * @param member the member's ID
 * @param stamp see {@link ClientSide#stamp}
 * @param clientFin whether the client has sent a FIN, or either end a reset
 * @param memberFin the same for the member
 * @param sender the MAC address from which the requests arrive
 * @param link the name of the segment on which they arrive; empty for the uplink
 * @param seconds the time for which the receiver keeps the connection without a packet
 * @param fresh true if a packet has just caused the copy; it then overrules all but a recent connection. Otherwise it comes from
 *     a listing, and only replaces older connections
 * @param reset whether a reset has closed the connection in the sender's switch
 */
public record NatCopy(
        Tuple request,
        Tuple reply,
        int member,
        int stamp,
        boolean clientFin,
        boolean memberFin,
        MacAddress sender,
        String link,
        int seconds,
        boolean fresh,
        boolean reset) {
    /** Checks that conntrack can store the connection. */
    public NatCopy {
        if (request.protocol() != reply.protocol()
                || (request.protocol() != Tuple.TCP && request.protocol() != Tuple.UDP)
                || request.source().family() != reply.source().family()) {
            throw new IllegalArgumentException(
                    "request %s and reply %s must both be TCP or UDP, in one address family".formatted(request, reply));
        }
        if (member < 1 || member > ConntrackMark.MEMBER || seconds < 1) {
            throw new IllegalArgumentException("member must be 1..%d and seconds positive, got %d and %d"
                    .formatted(ConntrackMark.MEMBER, member, seconds));
        }
    }

    /** Creates the copy of a connection without a reset. */
    public NatCopy(
            Tuple request,
            Tuple reply,
            int member,
            int stamp,
            boolean clientFin,
            boolean memberFin,
            MacAddress sender,
            String link,
            int seconds,
            boolean fresh) {
        this(request, reply, member, stamp, clientFin, memberFin, sender, link, seconds, fresh, false);
    }

    public boolean isClosed() {
        return clientFin && memberFin;
    }
}
