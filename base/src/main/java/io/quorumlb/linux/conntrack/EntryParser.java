package io.quorumlb.linux.conntrack;

import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_IP_V4_DST;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_IP_V4_SRC;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_IP_V6_DST;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_IP_V6_SRC;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_LABELS;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_MARK;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTOINFO;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTOINFO_TCP;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTOINFO_TCP_FLAGS_ORIGINAL;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTOINFO_TCP_FLAGS_REPLY;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTOINFO_TCP_STATE;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTO_DST_PORT;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTO_NUM;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_PROTO_SRC_PORT;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_TIMEOUT;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_TUPLE_IP;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_TUPLE_ORIG;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_TUPLE_PROTO;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_TUPLE_REPLY;
import static io.quorumlb.linux.conntrack.Ctnetlink.CTA_ZONE;
import static io.quorumlb.linux.netlink.WordOrder.HOST;

import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.WordOrder;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Parses the message that describes an entry. It runs for every connection, so it works on the indexes of words and allocates
 * little but its result. An absent or truncated attribute reads as zero.
 */
final class EntryParser {
    /** Excludes the flags NLA_F_NESTED and NLA_F_NET_BYTEORDER. */
    private static final int TYPE_MASK = 0x3fff;

    /** No attribute has this index, because a header precedes them. */
    private static final int ABSENT = 0;

    private static final int IPV6_BYTES = 16;

    private final int[] words;

    private EntryParser(int[] words) {
        this.words = words;
    }

    /**
     * Returns the entry; empty if it is in another zone, is neither TCP nor UDP, or has a forged IPv4-mapped address.
     *
     * @param from the index of the message's netlink header
     */
    static Optional<ConntrackEntry> parse(int[] words, int from, int to, int zone) {
        int first = from + Netlink.HEADER_WORDS + WordOrder.words(Netlink.NFGENMSG_BYTES);
        return new EntryParser(words).entry(first, to, zone);
    }

    private Optional<ConntrackEntry> entry(int from, int to, int zone) {
        int[] attributes = new int[CTA_LABELS + 1];
        for (int at = from, next; at < to; at = next) {
            int header = words[at];
            next = at + WordOrder.words(HOST.first(header));
            if (next == at || next > to) {
                break;
            }
            int type = HOST.second(header) & TYPE_MASK;
            if (type < attributes.length) {
                attributes[type] = at;
            }
        }
        if (number(attributes[CTA_ZONE], Short.BYTES) != zone) {
            return Optional.empty();
        }
        ConntrackTuple original = tuple(attributes[CTA_TUPLE_ORIG]);
        ConntrackTuple reply = original == null ? null : tuple(attributes[CTA_TUPLE_REPLY]);
        if (original == null || reply == null) {
            return Optional.empty();
        }
        int label = attributes[CTA_LABELS];
        boolean labelled = valueBytes(label) >= 2 * Long.BYTES;
        return Optional.of(new ConntrackEntry(
                zone,
                original,
                reply,
                number(attributes[CTA_MARK], Integer.BYTES),
                labelled ? HOST.joinWords(words[label + 3], words[label + 4]) : 0,
                labelled ? HOST.joinWords(words[label + 1], words[label + 2]) : 0,
                tcpState(child(attributes[CTA_PROTOINFO], CTA_PROTOINFO_TCP)),
                number(attributes[CTA_TIMEOUT], Integer.BYTES)));
    }

    private @Nullable ConntrackTuple tuple(int attribute) {
        ConntrackTuple tuple = valueBytes(attribute) < Integer.BYTES * Ipv4TupleLayout.WORDS
                ? null
                : Ipv4TupleLayout.decode(words, attribute + 1);
        if (tuple != null) {
            return hasPorts(tuple.protocol()) ? tuple : null;
        }
        return searchTuple(attribute);
    }

    private static boolean hasPorts(int protocol) {
        return protocol == Protocol.TCP.number() || protocol == Protocol.UDP.number();
    }

    private @Nullable ConntrackTuple searchTuple(int attribute) {
        int transport = child(attribute, CTA_TUPLE_PROTO);
        int protocol = number(child(transport, CTA_PROTO_NUM), Byte.BYTES);
        if (!hasPorts(protocol)) {
            return null;
        }
        int addresses = child(attribute, CTA_TUPLE_IP);
        int ipv4 = child(addresses, CTA_IP_V4_SRC);
        IpAddress source = ipv4 == ABSENT ? ipv6(child(addresses, CTA_IP_V6_SRC)) : ipv4(ipv4);
        IpAddress destination =
                ipv4 == ABSENT ? ipv6(child(addresses, CTA_IP_V6_DST)) : ipv4(child(addresses, CTA_IP_V4_DST));
        return source == null || destination == null
                ? null
                : new ConntrackTuple(
                        source,
                        destination,
                        protocol,
                        number(child(transport, CTA_PROTO_SRC_PORT), Short.BYTES),
                        number(child(transport, CTA_PROTO_DST_PORT), Short.BYTES));
    }

    private IpAddress ipv4(int attribute) {
        return new Ipv4Address(number(attribute, Integer.BYTES));
    }

    private @Nullable IpAddress ipv6(int attribute) {
        if (valueBytes(attribute) < IPV6_BYTES) {
            return null;
        }
        ByteBuffer address = ByteBuffer.allocate(IPV6_BYTES);
        for (int at = attribute + 1; address.hasRemaining(); at++) {
            address.putInt(HOST.network(words[at]));
        }
        return IpAddress.tryOfBytes(address.array()).orElse(null);
    }

    private TcpState tcpState(int tcp) {
        return switch (tcp == ABSENT ? 0 : number(child(tcp, CTA_PROTOINFO_TCP_STATE), Byte.BYTES)) {
            case 0 -> TcpState.UNKNOWN;
            case Ctnetlink.TCP_SYN_RECV -> TcpState.ANSWERED;
            case Ctnetlink.TCP_ESTABLISHED -> TcpState.ESTABLISHED;
            case Ctnetlink.TCP_FIN_WAIT, Ctnetlink.TCP_CLOSE_WAIT ->
                hasClosedFirst(tcp, CTA_PROTOINFO_TCP_FLAGS_ORIGINAL)
                        ? TcpState.ORIGINAL_CLOSED
                        : TcpState.REPLY_CLOSED;
            case Ctnetlink.TCP_LAST_ACK, Ctnetlink.TCP_TIME_WAIT ->
                hasClosedFirst(tcp, CTA_PROTOINFO_TCP_FLAGS_REPLY)
                                && !hasClosedFirst(tcp, CTA_PROTOINFO_TCP_FLAGS_ORIGINAL)
                        ? TcpState.CLOSED_AFTER_REPLY
                        : TcpState.CLOSED;
            case Ctnetlink.TCP_CLOSE -> TcpState.CLOSED;
            default -> TcpState.HANDSHAKE;
        };
    }

    private boolean hasClosedFirst(int tcp, int flags) {
        return (number(child(tcp, flags), Byte.BYTES) & Ctnetlink.TCP_FLAG_CLOSE_INIT) != 0;
    }

    /** Returns the first attribute of a type within another one. A malformed attribute ends the search. */
    private int child(int parent, int type) {
        int end = parent == ABSENT ? 0 : parent + WordOrder.words(HOST.first(words[parent]));
        for (int at = parent + 1, next; at < end; at = next) {
            int header = words[at];
            next = at + WordOrder.words(HOST.first(header));
            if (next == at || next > end) {
                break;
            }
            if ((HOST.second(header) & TYPE_MASK) == type) {
                return at;
            }
        }
        return ABSENT;
    }

    /** Returns the first bytes of a value, at most four, as a number in network byte order. */
    private int number(int attribute, int size) {
        return valueBytes(attribute) < size
                ? 0
                : HOST.network(words[attribute + 1]) >>> (Integer.SIZE - Byte.SIZE * size);
    }

    private int valueBytes(int attribute) {
        return attribute == ABSENT ? 0 : HOST.first(words[attribute]) - Netlink.ATTRIBUTE_HEADER_BYTES;
    }
}
