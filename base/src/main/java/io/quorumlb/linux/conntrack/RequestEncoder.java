package io.quorumlb.linux.conntrack;

import static io.quorumlb.linux.netlink.WordOrder.HOST;

import io.quorumlb.linux.conntrack.ConntrackRequest.Bits;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;

/** Appends ctnetlink requests to a batch. The kernel responds to a lookup with one datagram, and to a write only if it fails. */
final class RequestEncoder {
    /** The longest request creates an entry for IPv6 and TCP, with a label. */
    static final int REQUEST_BYTES_MAX = 512;

    /** An update for IPv4 has about this size. */
    static final int REQUEST_BYTES_TYPICAL = 128;

    private final NetlinkBatch out;

    RequestEncoder(NetlinkBatch out) {
        this.out = out;
    }

    void add(ConntrackRequest request) {
        switch (request) {
            case ConntrackRequest.Get get -> select(Ctnetlink.MSG_GET, 0, get.zone(), get.tuple());
            case ConntrackRequest.Create create -> create(create.entry());
            case ConntrackRequest.Update update -> update(update);
            case ConntrackRequest.AllowReopening allowed -> allowReopening(allowed);
            case ConntrackRequest.Delete delete -> select(Ctnetlink.MSG_DELETE, 0, delete.zone(), delete.tuple());
        }
    }

    void dumpAll() {
        out.message(Ctnetlink.MSG_GET, NetlinkBatch.NLM_F_DUMP).bytes(Netlink.AF_UNSPEC, 0, 0, 0);
    }

    /** Linux filters a dump by zone only from version 6.8. */
    void dump(int zone, Bits mark) {
        dumpAll();
        out.networkShortAttribute(Ctnetlink.CTA_ZONE, zone);
        mark(mark);
    }

    private void select(int type, int flags, int zone, ConntrackTuple tuple) {
        // The first byte of struct nfgenmsg is the family.
        out.message(type, flags).number(HOST.network(Netlink.family(tuple.source()) << 24));
        out.networkShortAttribute(Ctnetlink.CTA_ZONE, zone);
        tuple(Ctnetlink.CTA_TUPLE_ORIG, tuple);
    }

    /**
     * Linux derives the reply tuple and the NAT status from the NAT attributes. An entry that is created with the
     * translated reply tuple forwards nothing.
     */
    private void create(ConntrackEntry entry) {
        int flags = NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_EXCL;
        select(Ctnetlink.MSG_NEW, flags, entry.zone(), entry.original());
        tuple(Ctnetlink.CTA_TUPLE_REPLY, entry.original().reversed());
        boolean tcp = entry.original().protocol() == Protocol.TCP.number();
        boolean udp = entry.original().protocol() == Protocol.UDP.number();
        if (tcp || udp) {
            nat(Ctnetlink.CTA_NAT_DST, entry.reply().source(), entry.reply().sourcePort());
            nat(
                    Ctnetlink.CTA_NAT_SRC,
                    entry.reply().destination(),
                    entry.reply().destinationPort());
        }
        // A full table evicts no assured entry. Linux assures a UDP flow once it has seen a stream of packets.
        out.networkAttribute(
                Ctnetlink.CTA_STATUS,
                Ctnetlink.IPS_CONFIRMED | Ctnetlink.IPS_SEEN_REPLY | (udp ? 0 : Ctnetlink.IPS_ASSURED));
        out.networkAttribute(Ctnetlink.CTA_TIMEOUT, entry.secondsLeft());
        out.networkAttribute(Ctnetlink.CTA_MARK, entry.mark());
        if ((entry.labelHigh() | entry.labelLow()) != 0) {
            label(Ctnetlink.CTA_LABELS, entry.labelHigh(), entry.labelLow());
        }
        if (tcp) {
            tcpState(entry.tcp().isClosed());
        }
    }

    private void update(ConntrackRequest.Update update) {
        select(Ctnetlink.MSG_NEW, 0, update.zone(), update.tuple());
        if (update.seconds().isPresent()) {
            out.networkAttribute(Ctnetlink.CTA_TIMEOUT, update.seconds().getAsInt());
        }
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
        if (update.tcp().isPresent()) {
            tcpState(update.tcp().get().isClosed());
        }
    }

    private void allowReopening(ConntrackRequest.AllowReopening allowed) {
        select(Ctnetlink.MSG_NEW, 0, allowed.zone(), allowed.tuple());
        int protocols = out.startNested(Ctnetlink.CTA_PROTOINFO);
        int tcp = out.startNested(Ctnetlink.CTA_PROTOINFO_TCP);
        out.networkShortAttribute(
                Ctnetlink.CTA_PROTOINFO_TCP_FLAGS_REPLY,
                Ctnetlink.TCP_FLAG_CLOSE_INIT << Byte.SIZE | Ctnetlink.TCP_FLAG_CLOSE_INIT);
        out.endAttribute(tcp);
        out.endAttribute(protocols);
    }

    private void mark(Bits mark) {
        if (mark.mask() != 0) {
            out.networkAttribute(Ctnetlink.CTA_MARK, (int) mark.value());
            out.networkAttribute(Ctnetlink.CTA_MARK_MASK, (int) mark.mask());
        }
    }

    /** The entry has no sequence numbers, so it must be liberal. Linux reopens TIME_WAIT only after a FIN. */
    private void tcpState(boolean closed) {
        int flags = Ctnetlink.TCP_FLAG_BE_LIBERAL | (closed ? Ctnetlink.TCP_FLAG_CLOSE_INIT : 0);
        int flagsAndMask = flags << Byte.SIZE | flags;
        int protocols = out.startNested(Ctnetlink.CTA_PROTOINFO);
        int tcp = out.startNested(Ctnetlink.CTA_PROTOINFO_TCP);
        out.octetAttribute(
                Ctnetlink.CTA_PROTOINFO_TCP_STATE, closed ? Ctnetlink.TCP_TIME_WAIT : Ctnetlink.TCP_ESTABLISHED);
        out.networkShortAttribute(Ctnetlink.CTA_PROTOINFO_TCP_FLAGS_ORIGINAL, flagsAndMask);
        out.networkShortAttribute(Ctnetlink.CTA_PROTOINFO_TCP_FLAGS_REPLY, flagsAndMask);
        out.endAttribute(tcp);
        out.endAttribute(protocols);
    }

    private void tuple(int type, ConntrackTuple tuple) {
        if (tuple.source() instanceof Ipv4Address source && tuple.destination() instanceof Ipv4Address destination) {
            out.nested(type, Ipv4TupleLayout.encode(source, destination, tuple));
            return;
        }
        int start = out.startNested(type);
        int addresses = out.startNested(Ctnetlink.CTA_TUPLE_IP);
        address(Ctnetlink.CTA_IP_V4_SRC, Ctnetlink.CTA_IP_V6_SRC, tuple.source());
        address(Ctnetlink.CTA_IP_V4_DST, Ctnetlink.CTA_IP_V6_DST, tuple.destination());
        out.endAttribute(addresses);
        int transport = out.startNested(Ctnetlink.CTA_TUPLE_PROTO);
        out.octetAttribute(Ctnetlink.CTA_PROTO_NUM, tuple.protocol());
        out.networkShortAttribute(Ctnetlink.CTA_PROTO_SRC_PORT, tuple.sourcePort());
        out.networkShortAttribute(Ctnetlink.CTA_PROTO_DST_PORT, tuple.destinationPort());
        out.endAttribute(transport);
        out.endAttribute(start);
    }

    private void nat(int type, IpAddress address, int port) {
        int start = out.startNested(type);
        address(Ctnetlink.CTA_NAT_V4_MINIP, Ctnetlink.CTA_NAT_V6_MINIP, address);
        int ports = out.startNested(Ctnetlink.CTA_NAT_PROTO);
        out.networkShortAttribute(Ctnetlink.CTA_PROTONAT_PORT_MIN, port);
        out.networkShortAttribute(Ctnetlink.CTA_PROTONAT_PORT_MAX, port);
        out.endAttribute(ports);
        out.endAttribute(start);
    }

    private void address(int ipv4Type, int ipv6Type, IpAddress address) {
        if (address instanceof Ipv4Address ipv4) {
            out.networkAttribute(ipv4Type, ipv4.bits());
        } else {
            out.attribute(ipv6Type, address.bytes());
        }
    }

    private void label(int type, long high, long low) {
        int start = out.startAttribute(type);
        out.number(HOST.firstWord(low)).number(HOST.secondWord(low));
        out.number(HOST.firstWord(high)).number(HOST.secondWord(high));
        out.endAttribute(start);
    }
}
