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

import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Parses the message that describes an entry. It runs for every connection, so it works on offsets and allocates only
 * its result. An absent or truncated attribute reads as zero.
 */
final class EntryParser {
    /** Excludes the flags NLA_F_NESTED and NLA_F_NET_BYTEORDER. */
    private static final int TYPE_MASK = 0x3fff;

    private static final int ABSENT = -1;
    private static final int VALUE_AT = Netlink.ATTRIBUTE_HEADER_BYTES;

    private final ByteBuffer bytes;

    /** The offsets of the outermost attributes, by type. */
    private final int[] outer = new int[CTA_LABELS + 1];

    private EntryParser(ByteBuffer bytes, int from, int to) {
        this.bytes = bytes;
        Arrays.fill(outer, ABSENT);
        for (int at = from; isAttribute(at, to); at = next(at)) {
            if (type(at) < outer.length) {
                outer[type(at)] = at;
            }
        }
    }

    /**
     * Returns the entry; empty if it is in another zone, is neither TCP nor UDP, or has a forged IPv4-mapped address.
     *
     * @param bytes in host byte order
     * @param from the offset of the message's netlink header
     */
    static Optional<ConntrackEntry> parse(ByteBuffer bytes, int from, int to, int zone) {
        return new EntryParser(bytes, from + Netlink.HEADER_BYTES + Netlink.NFGENMSG_BYTES, to).entry(zone);
    }

    private Optional<ConntrackEntry> entry(int zone) {
        if (number(outer[CTA_ZONE], Short.BYTES) != zone) {
            return Optional.empty();
        }
        Optional<ConntrackTuple> original = tuple(outer[CTA_TUPLE_ORIG]);
        Optional<ConntrackTuple> reply = tuple(outer[CTA_TUPLE_REPLY]);
        if (original.isEmpty() || reply.isEmpty()) {
            return Optional.empty();
        }
        int label = outer[CTA_LABELS];
        boolean labelled = has(label, 2 * Long.BYTES);
        return Optional.of(new ConntrackEntry(
                zone,
                original.get(),
                reply.get(),
                number(outer[CTA_MARK], Integer.BYTES),
                labelled ? bytes.getLong(label + VALUE_AT + Long.BYTES) : 0,
                labelled ? bytes.getLong(label + VALUE_AT) : 0,
                tcpState(child(outer[CTA_PROTOINFO], CTA_PROTOINFO_TCP)),
                number(outer[CTA_TIMEOUT], Integer.BYTES)));
    }

    private Optional<ConntrackTuple> tuple(int attribute) {
        int transport = child(attribute, CTA_TUPLE_PROTO);
        int protocol = number(child(transport, CTA_PROTO_NUM), Byte.BYTES);
        if (protocol != Protocol.TCP.number() && protocol != Protocol.UDP.number()) {
            return Optional.empty();
        }
        int addresses = child(attribute, CTA_TUPLE_IP);
        boolean ipv4 = child(addresses, CTA_IP_V4_SRC) != ABSENT;
        Optional<IpAddress> source = ipv4 ? ipv4(addresses, CTA_IP_V4_SRC) : ipv6(addresses, CTA_IP_V6_SRC);
        Optional<IpAddress> destination = ipv4 ? ipv4(addresses, CTA_IP_V4_DST) : ipv6(addresses, CTA_IP_V6_DST);
        return source.isEmpty() || destination.isEmpty()
                ? Optional.empty()
                : Optional.of(new ConntrackTuple(
                        source.get(),
                        destination.get(),
                        protocol,
                        number(child(transport, CTA_PROTO_SRC_PORT), Short.BYTES),
                        number(child(transport, CTA_PROTO_DST_PORT), Short.BYTES)));
    }

    private Optional<IpAddress> ipv4(int addresses, int type) {
        return Optional.of(new Ipv4Address(number(child(addresses, type), Integer.BYTES)));
    }

    private Optional<IpAddress> ipv6(int addresses, int type) {
        int attribute = child(addresses, type);
        byte[] address = new byte[2 * Long.BYTES];
        if (!has(attribute, address.length)) {
            return Optional.empty();
        }
        bytes.get(attribute + VALUE_AT, address);
        return IpAddress.tryOfBytes(address);
    }

    private TcpState tcpState(int tcp) {
        return switch (number(child(tcp, CTA_PROTOINFO_TCP_STATE), Byte.BYTES)) {
            case 0 -> TcpState.UNKNOWN;
            case Ctnetlink.TCP_ESTABLISHED -> TcpState.ESTABLISHED;
            case Ctnetlink.TCP_FIN_WAIT, Ctnetlink.TCP_CLOSE_WAIT ->
                (number(child(tcp, CTA_PROTOINFO_TCP_FLAGS_ORIGINAL), Byte.BYTES) & Ctnetlink.TCP_FLAG_CLOSE_INIT) != 0
                        ? TcpState.ORIGINAL_CLOSED
                        : TcpState.REPLY_CLOSED;
            case Ctnetlink.TCP_LAST_ACK, Ctnetlink.TCP_TIME_WAIT, Ctnetlink.TCP_CLOSE -> TcpState.CLOSED;
            default -> TcpState.HANDSHAKE;
        };
    }

    private int child(int parent, int type) {
        if (parent != ABSENT) {
            int end = parent + length(parent);
            for (int at = parent + VALUE_AT; isAttribute(at, end); at = next(at)) {
                if (type(at) == type) {
                    return at;
                }
            }
        }
        return ABSENT;
    }

    /** Returns the first bytes of a value as a number in network byte order. */
    private int number(int attribute, int size) {
        int value = 0;
        if (has(attribute, size)) {
            for (int at = attribute + VALUE_AT; at < attribute + VALUE_AT + size; at++) {
                value = value << Byte.SIZE | Byte.toUnsignedInt(bytes.get(at));
            }
        }
        return value;
    }

    private boolean has(int attribute, int size) {
        return attribute != ABSENT && length(attribute) >= VALUE_AT + size;
    }

    private boolean isAttribute(int at, int end) {
        return at + VALUE_AT <= end && length(at) >= VALUE_AT && at + length(at) <= end;
    }

    private int next(int attribute) {
        return attribute + (int) Netlink.aligned(length(attribute));
    }

    private int length(int attribute) {
        return uint16(attribute);
    }

    private int type(int attribute) {
        return uint16(attribute + Short.BYTES) & TYPE_MASK;
    }

    private int uint16(int at) {
        return Short.toUnsignedInt(bytes.getShort(at));
    }
}
