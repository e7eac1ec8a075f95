package io.quorumlb.linux.conntrack;

import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.conntrack.ConntrackRequest.Bits;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Appends ctnetlink requests to a batch. The kernel responds to each with exactly one datagram, except to a dump. */
final class RequestEncoder {
    private final NetlinkBatch out;

    RequestEncoder(NetlinkBatch out) {
        this.out = out;
    }

    void add(ConntrackRequest request) {
        switch (request) {
            case ConntrackRequest.Get get -> select(Ctnetlink.MSG_GET, 0, get.zone(), get.tuple());
            case ConntrackRequest.Create create -> create(create.entry());
            case ConntrackRequest.Update update -> update(update);
            case ConntrackRequest.Delete delete ->
                select(Ctnetlink.MSG_DELETE, NetlinkBatch.NLM_F_ACK, delete.zone(), delete.tuple());
        }
    }

    /** Linux filters a dump by zone only from version 6.8. */
    void dump(int zone, Bits mark) {
        out.message(Ctnetlink.MSG_GET, NetlinkBatch.NLM_F_DUMP).bytes(Netlink.AF_UNSPEC, 0, 0, 0);
        uint16(Ctnetlink.CTA_ZONE, zone);
        mark(mark);
    }

    private void select(int type, int flags, int zone, ConntrackTuple tuple) {
        out.message(type, flags).bytes(Netlink.family(tuple.source()), 0, 0, 0);
        uint16(Ctnetlink.CTA_ZONE, zone);
        tuple(Ctnetlink.CTA_TUPLE_ORIG, tuple);
    }

    /**
     * Linux derives the reply tuple and the NAT status from the NAT attributes. An entry that is created with the
     * translated reply tuple forwards nothing.
     */
    private void create(ConntrackEntry entry) {
        int flags = NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_EXCL | NetlinkBatch.NLM_F_ACK;
        select(Ctnetlink.MSG_NEW, flags, entry.zone(), entry.original());
        tuple(Ctnetlink.CTA_TUPLE_REPLY, entry.original().reversed());
        nat(Ctnetlink.CTA_NAT_DST, entry.reply().source(), entry.reply().sourcePort());
        nat(Ctnetlink.CTA_NAT_SRC, entry.reply().destination(), entry.reply().destinationPort());
        boolean tcp = entry.original().protocol() == Protocol.TCP.number();
        // A full table evicts no assured entry. Linux assures a UDP flow once it has seen a stream of packets.
        out.networkAttribute(
                Ctnetlink.CTA_STATUS,
                Ctnetlink.IPS_CONFIRMED | Ctnetlink.IPS_SEEN_REPLY | (tcp ? Ctnetlink.IPS_ASSURED : 0));
        out.networkAttribute(Ctnetlink.CTA_TIMEOUT, entry.secondsLeft());
        out.networkAttribute(Ctnetlink.CTA_MARK, entry.mark());
        if ((entry.labelHigh() | entry.labelLow()) != 0) {
            label(Ctnetlink.CTA_LABELS, entry.labelHigh(), entry.labelLow());
        }
        if (tcp) {
            tcpState(entry.tcp() == TcpState.CLOSED);
        }
    }

    private void update(ConntrackRequest.Update update) {
        select(Ctnetlink.MSG_NEW, NetlinkBatch.NLM_F_ACK, update.zone(), update.tuple());
        update.seconds().ifPresent(seconds -> out.networkAttribute(Ctnetlink.CTA_TIMEOUT, seconds));
        mark(update.mark());
        if ((update.labelHigh().mask() | update.labelLow().mask()) != 0) {
            label(
                    Ctnetlink.CTA_LABELS,
                    update.labelHigh().value(),
                    update.labelLow().value());
            label(
                    Ctnetlink.CTA_LABELS_MASK,
                    update.labelHigh().mask(),
                    update.labelLow().mask());
        }
        update.tcp().ifPresent(state -> tcpState(state == TcpState.CLOSED));
    }

    private void mark(Bits mark) {
        if (mark.mask() != 0) {
            out.networkAttribute(Ctnetlink.CTA_MARK, (int) mark.value());
            out.networkAttribute(Ctnetlink.CTA_MARK_MASK, (int) mark.mask());
        }
    }

    /** The entry has no sequence numbers, so it must be liberal. Linux reopens TIME_WAIT only after a FIN. */
    private void tcpState(boolean closed) {
        byte flags = (byte) (Ctnetlink.TCP_FLAG_BE_LIBERAL | (closed ? Ctnetlink.TCP_FLAG_CLOSE_INIT : 0));
        byte state = (byte) (closed ? Ctnetlink.TCP_TIME_WAIT : Ctnetlink.TCP_ESTABLISHED);
        out.nested(
                Ctnetlink.CTA_PROTOINFO,
                () -> out.nested(
                        Ctnetlink.CTA_PROTOINFO_TCP,
                        () -> out.attribute(Ctnetlink.CTA_PROTOINFO_TCP_STATE, new byte[] {state})
                                .attribute(Ctnetlink.CTA_PROTOINFO_TCP_FLAGS_ORIGINAL, new byte[] {flags, flags})
                                .attribute(Ctnetlink.CTA_PROTOINFO_TCP_FLAGS_REPLY, new byte[] {flags, flags})));
    }

    private void tuple(int type, ConntrackTuple tuple) {
        boolean ipv4 = tuple.source().family() == IpFamily.IPV4;
        out.nested(type, () -> {
            out.nested(
                    Ctnetlink.CTA_TUPLE_IP,
                    () -> out.attribute(
                                    ipv4 ? Ctnetlink.CTA_IP_V4_SRC : Ctnetlink.CTA_IP_V6_SRC,
                                    tuple.source().bytes())
                            .attribute(
                                    ipv4 ? Ctnetlink.CTA_IP_V4_DST : Ctnetlink.CTA_IP_V6_DST,
                                    tuple.destination().bytes()));
            out.nested(Ctnetlink.CTA_TUPLE_PROTO, () -> {
                out.attribute(Ctnetlink.CTA_PROTO_NUM, new byte[] {(byte) tuple.protocol()});
                uint16(Ctnetlink.CTA_PROTO_SRC_PORT, tuple.sourcePort());
                uint16(Ctnetlink.CTA_PROTO_DST_PORT, tuple.destinationPort());
            });
        });
    }

    private void nat(int type, IpAddress address, int port) {
        out.nested(type, () -> {
            out.attribute(
                    address.family() == IpFamily.IPV4 ? Ctnetlink.CTA_NAT_V4_MINIP : Ctnetlink.CTA_NAT_V6_MINIP,
                    address.bytes());
            out.nested(Ctnetlink.CTA_NAT_PROTO, () -> {
                uint16(Ctnetlink.CTA_PROTONAT_PORT_MIN, port);
                uint16(Ctnetlink.CTA_PROTONAT_PORT_MAX, port);
            });
        });
    }

    private void label(int type, long high, long low) {
        out.attribute(
                type,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .order(ByteOrder.nativeOrder())
                        .putLong(low)
                        .putLong(high)
                        .array());
    }

    private void uint16(int type, int value) {
        out.attribute(type, new byte[] {(byte) (value >>> Byte.SIZE), (byte) value});
    }
}
