package io.quorumlb.linux.conntrack;

/** The constants of linux/netfilter/nfnetlink_conntrack.h, nf_conntrack_common.h and nf_conntrack_tcp.h. */
final class Ctnetlink {
    // The high byte of a message type is the netfilter subsystem, 1 for conntrack.
    static final int MSG_NEW = 1 << 8;
    static final int MSG_GET = 1 << 8 | 1;
    static final int MSG_DELETE = 1 << 8 | 2;
    static final int MSG_GET_STATS = 1 << 8 | 5;

    static final int CTA_TUPLE_ORIG = 1;
    static final int CTA_TUPLE_REPLY = 2;
    static final int CTA_STATUS = 3;
    static final int CTA_PROTOINFO = 4;
    static final int CTA_NAT_SRC = 6;
    static final int CTA_TIMEOUT = 7;
    static final int CTA_MARK = 8;
    static final int CTA_NAT_DST = 13;
    static final int CTA_ZONE = 18;
    static final int CTA_MARK_MASK = 21;
    static final int CTA_LABELS = 22;
    static final int CTA_LABELS_MASK = 23;

    static final int CTA_TUPLE_IP = 1;
    static final int CTA_TUPLE_PROTO = 2;
    static final int CTA_IP_V4_SRC = 1;
    static final int CTA_IP_V4_DST = 2;
    static final int CTA_IP_V6_SRC = 3;
    static final int CTA_IP_V6_DST = 4;
    static final int CTA_PROTO_NUM = 1;
    static final int CTA_PROTO_SRC_PORT = 2;
    static final int CTA_PROTO_DST_PORT = 3;

    static final int CTA_NAT_V4_MINIP = 1;
    static final int CTA_NAT_PROTO = 3;
    static final int CTA_NAT_V6_MINIP = 4;
    static final int CTA_PROTONAT_PORT_MIN = 1;
    static final int CTA_PROTONAT_PORT_MAX = 2;

    static final int CTA_PROTOINFO_TCP = 1;
    static final int CTA_PROTOINFO_TCP_STATE = 1;
    static final int CTA_PROTOINFO_TCP_FLAGS_ORIGINAL = 4;
    static final int CTA_PROTOINFO_TCP_FLAGS_REPLY = 5;

    static final int CTA_STATS_GLOBAL_ENTRIES = 1;
    static final int CTA_STATS_GLOBAL_MAX_ENTRIES = 2;

    static final int IPS_SEEN_REPLY = 0x2;
    static final int IPS_ASSURED = 0x4;
    static final int IPS_CONFIRMED = 0x8;

    static final int TCP_SYN_RECV = 2;
    static final int TCP_ESTABLISHED = 3;
    static final int TCP_FIN_WAIT = 4;
    static final int TCP_CLOSE_WAIT = 5;
    static final int TCP_LAST_ACK = 6;
    static final int TCP_TIME_WAIT = 7;
    static final int TCP_CLOSE = 8;
    static final int TCP_FLAG_CLOSE_INIT = 0x4;
    static final int TCP_FLAG_BE_LIBERAL = 0x8;

    private Ctnetlink() {}
}
