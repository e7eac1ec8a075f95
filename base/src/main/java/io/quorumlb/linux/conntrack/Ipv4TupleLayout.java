package io.quorumlb.linux.conntrack;

import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_IP_V4_DST;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_IP_V4_SRC;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTO_DST_PORT;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTO_NUM;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTO_SRC_PORT;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_TUPLE_IP;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_TUPLE_PROTO;
import static io.quorumlb.linux.netlink.WordOrder.HOST;

import io.quorumlb.net.Ipv4Address;
import org.jspecify.annotations.Nullable;

/**
 * The words of a tuple attribute for IPv4, in the order in which Linux writes them. Most requests and events consist mainly of
 * such tuples, and fixed positions cost a tenth of a search for each attribute.
 */
final class Ipv4TupleLayout {
    /** The length after the attribute's own header. */
    static final int WORDS = 12;

    private static final int NESTED = 0x8000;
    private static final int ADDRESSES = HOST.join(20, CTA_TUPLE_IP | NESTED);
    private static final int SOURCE = HOST.join(8, CTA_IP_V4_SRC);
    private static final int DESTINATION = HOST.join(8, CTA_IP_V4_DST);
    private static final int TRANSPORT = HOST.join(28, CTA_TUPLE_PROTO | NESTED);
    private static final int PROTOCOL = HOST.join(5, CTA_PROTO_NUM);
    private static final int SOURCE_PORT = HOST.join(6, CTA_PROTO_SRC_PORT);
    private static final int DESTINATION_PORT = HOST.join(6, CTA_PROTO_DST_PORT);

    private Ipv4TupleLayout() {}

    /** Returns the value of a tuple's attribute. */
    static int[] encode(Ipv4Address source, Ipv4Address destination, ConntrackTuple tuple) {
        return new int[] {
            ADDRESSES,
            SOURCE,
            HOST.network(source.bits()),
            DESTINATION,
            HOST.network(destination.bits()),
            TRANSPORT,
            PROTOCOL,
            HOST.network(tuple.protocol() << 24),
            SOURCE_PORT,
            HOST.network(tuple.sourcePort() << 16),
            DESTINATION_PORT,
            HOST.network(tuple.destinationPort() << 16)
        };
    }

    /** Returns the tuple in a value of at least {@link #WORDS} words; null if it has another layout. */
    static @Nullable ConntrackTuple decode(int[] words, int at) {
        if (words[at] != ADDRESSES
                || words[at + 1] != SOURCE
                || words[at + 3] != DESTINATION
                || words[at + 5] != TRANSPORT
                || words[at + 6] != PROTOCOL
                || words[at + 8] != SOURCE_PORT
                || words[at + 10] != DESTINATION_PORT) {
            return null;
        }
        return new ConntrackTuple(
                new Ipv4Address(HOST.network(words[at + 2])),
                new Ipv4Address(HOST.network(words[at + 4])),
                HOST.network(words[at + 7]) >>> 24,
                HOST.network(words[at + 9]) >>> 16,
                HOST.network(words[at + 11]) >>> 16);
    }
}
