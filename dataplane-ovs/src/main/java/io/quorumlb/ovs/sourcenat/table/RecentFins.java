package io.quorumlb.ovs.sourcenat.table;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.packet.TcpHeader;
import java.util.LinkedHashMap;
import java.util.OptionalInt;

/**
 * The sequence numbers of the latest FINs that the userspace datapath has reported. A late duplicate of a SYN clears a
 * connection's marks or replaces its entries, so that its next packet looks like the first of a new connection. Only the
 * numbers tell the two apart: a new connection starts beyond the FINs, or at random.
 */
final class RecentFins {
    /** About 3 MB of heap. */
    private static final int CONNECTIONS_MAX = 1 << 14;

    /** The distance by which a repeated packet may precede a FIN. */
    private static final int WINDOW = 0xffff;

    /**
     * The sequence numbers that follow the FINs of one connection.
     *
     * @param closedAgain the controller has closed the entries that a duplicate has left
     */
    private record Ends(OptionalInt client, OptionalInt member, boolean closedAgain) {
        static final Ends NONE = new Ends(OptionalInt.empty(), OptionalInt.empty(), false);

        boolean include(ReportedPacket packet) {
            TcpHeader tcp = packet.tcp();
            return packet.isReply()
                    ? precedes(tcp.sequence(), member) && precedes(tcp.acknowledgement(), client)
                    : precedes(tcp.sequence(), client) && precedes(tcp.acknowledgement(), member);
        }

        private static boolean precedes(int number, OptionalInt end) {
            return end.isEmpty() || Integer.compareUnsigned(end.getAsInt() - number, WINDOW) <= 0;
        }
    }

    private final LinkedHashMap<Tuple, Ends> byRequest = new LinkedHashMap<>();

    /** Notes a report of the client side. */
    void onReport(ReportedPacket packet) {
        if (packet.tcp().has(TcpHeader.FIN)) {
            Ends before = endsOf(packet);
            OptionalInt end = OptionalInt.of(packet.tcp().sequence()
                    + TcpHeader.payloadLength(packet.frame().frame())
                    + 1);
            byRequest.putLast(
                    packet.original(),
                    packet.isReply() ? new Ends(before.client(), end, false) : new Ends(end, before.member(), false));
            if (byRequest.size() > CONNECTIONS_MAX) {
                byRequest.pollFirstEntry();
            }
        }
    }

    /** Returns the FINs that a reported packet's connection has had. */
    Fins of(ReportedPacket packet) {
        Ends ends = endsOf(packet);
        return (ends.client().isPresent() ? Fins.CLIENT : Fins.NONE)
                .plus(ends.member().isPresent() ? Fins.MEMBER : Fins.NONE);
    }

    void onClosedAgain(Tuple request) {
        byRequest.computeIfPresent(request, (_, ends) -> new Ends(ends.client(), ends.member(), true));
    }

    /** Returns true if the controller may have closed the entries of the request's next connection instead. */
    boolean wasClosedAgain(Tuple request) {
        return byRequest.getOrDefault(request, Ends.NONE).closedAgain();
    }

    private Ends endsOf(ReportedPacket packet) {
        Ends ends = byRequest.getOrDefault(packet.original(), Ends.NONE);
        return ends.include(packet) ? ends : Ends.NONE;
    }
}
