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
import static io.quorumlb.linux.netlink.ArrayOrder.HOST;
import static io.quorumlb.linux.netlink.ArrayOrder.NETWORK;

import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Parses the message that describes an entry. It runs for every connection, so it works on offsets and allocates only
 * its result. An absent or truncated attribute reads as zero.
 */
final class EntryParser {
    /** Excludes the flags NLA_F_NESTED and NLA_F_NET_BYTEORDER. */
    private static final int TYPE_MASK = 0x3fff;

    /** No attribute has this offset, because a header precedes them. */
    private static final int ABSENT = 0;

    private static final int VALUE_AT = Netlink.ATTRIBUTE_HEADER_BYTES;
    private static final int IPV6_BYTES = 16;

    private final byte[] bytes;

    private EntryParser(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Returns the entry; empty if it is in another zone, is neither TCP nor UDP, or has a forged IPv4-mapped address.
     *
     * @param from the offset of the message's netlink header
     */
    static Optional<ConntrackEntry> parse(byte[] bytes, int from, int to, int zone) {
        var parser = new EntryParser(bytes);
        return parser.entry(parser.index(from + Netlink.HEADER_BYTES + Netlink.NFGENMSG_BYTES, to, CTA_LABELS), zone);
    }

    private Optional<ConntrackEntry> entry(int[] attributes, int zone) {
        if (uint16(attributes[CTA_ZONE]) != zone) {
            return Optional.empty();
        }
        ConntrackTuple original = tuple(attributes[CTA_TUPLE_ORIG]);
        ConntrackTuple reply = tuple(attributes[CTA_TUPLE_REPLY]);
        if (original == null || reply == null) {
            return Optional.empty();
        }
        int label = attributes[CTA_LABELS];
        boolean labelled = has(label, 2 * Long.BYTES);
        return Optional.of(new ConntrackEntry(
                zone,
                original,
                reply,
                int32(attributes[CTA_MARK]),
                labelled ? HOST.getLong(bytes, label + VALUE_AT + Long.BYTES) : 0,
                labelled ? HOST.getLong(bytes, label + VALUE_AT) : 0,
                tcpState(attributes[CTA_PROTOINFO]),
                int32(attributes[CTA_TIMEOUT])));
    }

    private @Nullable ConntrackTuple tuple(int attribute) {
        int[] parts = children(attribute, CTA_TUPLE_PROTO);
        int[] transport = children(parts[CTA_TUPLE_PROTO], CTA_PROTO_DST_PORT);
        int protocol = uint8(transport[CTA_PROTO_NUM]);
        if (protocol != Protocol.TCP.number() && protocol != Protocol.UDP.number()) {
            return null;
        }
        int[] addresses = children(parts[CTA_TUPLE_IP], CTA_IP_V6_DST);
        boolean ipv4 = addresses[CTA_IP_V4_SRC] != ABSENT;
        IpAddress source = ipv4 ? new Ipv4Address(int32(addresses[CTA_IP_V4_SRC])) : ipv6(addresses[CTA_IP_V6_SRC]);
        IpAddress destination =
                ipv4 ? new Ipv4Address(int32(addresses[CTA_IP_V4_DST])) : ipv6(addresses[CTA_IP_V6_DST]);
        return source == null || destination == null
                ? null
                : new ConntrackTuple(
                        source,
                        destination,
                        protocol,
                        uint16(transport[CTA_PROTO_SRC_PORT]),
                        uint16(transport[CTA_PROTO_DST_PORT]));
    }

    private @Nullable IpAddress ipv6(int attribute) {
        int at = attribute + VALUE_AT;
        return has(attribute, IPV6_BYTES)
                ? IpAddress.tryOfBytes(Arrays.copyOfRange(bytes, at, at + IPV6_BYTES))
                        .orElse(null)
                : null;
    }

    private TcpState tcpState(int protocols) {
        int[] tcp =
                children(children(protocols, CTA_PROTOINFO_TCP)[CTA_PROTOINFO_TCP], CTA_PROTOINFO_TCP_FLAGS_ORIGINAL);
        return switch (uint8(tcp[CTA_PROTOINFO_TCP_STATE])) {
            case 0 -> TcpState.UNKNOWN;
            case Ctnetlink.TCP_ESTABLISHED -> TcpState.ESTABLISHED;
            case Ctnetlink.TCP_FIN_WAIT, Ctnetlink.TCP_CLOSE_WAIT ->
                (uint8(tcp[CTA_PROTOINFO_TCP_FLAGS_ORIGINAL]) & Ctnetlink.TCP_FLAG_CLOSE_INIT) != 0
                        ? TcpState.ORIGINAL_CLOSED
                        : TcpState.REPLY_CLOSED;
            case Ctnetlink.TCP_LAST_ACK, Ctnetlink.TCP_TIME_WAIT, Ctnetlink.TCP_CLOSE -> TcpState.CLOSED;
            default -> TcpState.HANDSHAKE;
        };
    }

    private int[] children(int parent, int typeMax) {
        return index(parent + VALUE_AT, parent + length(parent), typeMax);
    }

    /** Returns the offsets of the attributes in a range, by type. The first malformed one ends the range. */
    private int[] index(int from, int to, int typeMax) {
        int[] offsets = new int[typeMax + 1];
        int at = from;
        while (at + VALUE_AT <= to) {
            int length = HOST.getUnsignedShort(bytes, at);
            if (length < VALUE_AT || at + length > to) {
                break;
            }
            int type = HOST.getUnsignedShort(bytes, at + Short.BYTES) & TYPE_MASK;
            if (type <= typeMax) {
                offsets[type] = at;
            }
            at += (int) Netlink.aligned(length);
        }
        return offsets;
    }

    private int uint8(int attribute) {
        return has(attribute, Byte.BYTES) ? Byte.toUnsignedInt(bytes[attribute + VALUE_AT]) : 0;
    }

    private int uint16(int attribute) {
        return has(attribute, Short.BYTES) ? NETWORK.getUnsignedShort(bytes, attribute + VALUE_AT) : 0;
    }

    private int int32(int attribute) {
        return has(attribute, Integer.BYTES) ? NETWORK.getInt(bytes, attribute + VALUE_AT) : 0;
    }

    private boolean has(int attribute, int size) {
        return length(attribute) >= VALUE_AT + size;
    }

    private int length(int attribute) {
        return attribute == ABSENT ? 0 : HOST.getUnsignedShort(bytes, attribute);
    }
}
