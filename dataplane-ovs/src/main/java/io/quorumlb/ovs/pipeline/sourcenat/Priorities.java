package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_REPLY;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CONNECTION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.HANDSHAKE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.KNOWN_MEMBER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.PORT_CHECK;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.PORT_REUSE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.RELAY_COUNT;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.REPLY_UPKEEP;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.REPORT;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.RETRY_LEASE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.RETRY_MEMBER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.SENDER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.SOURCE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.TRANSLATED;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.UPKEEP;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.ZONE;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 50. */
    static final class ConnectionPriority {
        static final Priority EXPIRED = Priority.of(CONNECTION, 300);

        static final Priority SHORT_LIVED_ICMP = Priority.of(CONNECTION, 221);

        /** An ICMP error about a known connection. */
        static final Priority ICMP = Priority.of(CONNECTION, 220);

        static final Priority SHORT_LIVED_UNTRANSLATED = Priority.of(CONNECTION, 211);

        /** The lookup has found the connection, but not translated the packet. */
        static final Priority UNTRANSLATED = Priority.of(CONNECTION, 210);

        static final Priority UNANSWERED = Priority.of(CONNECTION, 200);
        static final Priority ANSWERED = Priority.of(CONNECTION, 200);
        static final Priority NOT_SHORT_LIVED = Priority.of(CONNECTION, 20);
        static final Priority UNKNOWN = Priority.of(CONNECTION, 10);

        private ConnectionPriority() {}
    }

    /** Table 51. */
    static final class SenderPriority {

        /** A peer's MAC address is not the client's. */
        static final Priority RELAYED = Priority.of(SENDER, 300);

        /** Relays a copy of data after the end, because the client may have reused its port at a peer. */
        static final Priority DATA_AFTER_END = Priority.of(SENDER, 250);

        static final Priority SHORT_LIVED_UPDATE = Priority.of(SENDER, 201);

        /** The second pass of a packet from another sender. */
        static final Priority UPDATE = Priority.of(SENDER, 200);

        static final Priority OTHER_ADDRESS = Priority.of(SENDER, 100);
        static final Priority SAME_PORT = Priority.of(SENDER, 60);
        static final Priority OTHER_PORT = Priority.of(SENDER, 50);
        static final Priority OTHER = Priority.of(SENDER, 10);

        private SenderPriority() {}
    }

    /** Table 53. */
    static final class ReportPriority {
        /** Marks a copy as closed at the controller's FIN or reset, unless a new connection has replaced it. */
        static final Priority CLOSE_COPY = Priority.of(REPORT, 120);

        /** Drops those packets otherwise. */
        static final Priority NO_COPY = Priority.of(REPORT, 110);

        static final Priority CLIENT_SIDE = Priority.of(REPORT, 100);

        private ReportPriority() {}
    }

    /** Table 54. */
    static final class RelayCountPriority {
        static final Priority LISTENER = Priority.of(RELAY_COUNT, 100);

        private RelayCountPriority() {}
    }

    /** Table 56. */
    static final class KnownMemberPriority {
        /** Releases a failed member's unanswered handshake; the SYN then opens a new connection. */
        static final Priority UNANSWERED_SYN = Priority.of(KNOWN_MEMBER, 110);

        static final Priority MEMBER = Priority.of(KNOWN_MEMBER, 100);

        /** Releases a connection; the packet then opens a new one. */
        static final Priority REOPEN = Priority.of(KNOWN_MEMBER, 20);

        /** Releases a connection; the controller resets it. */
        static final Priority RESET = Priority.of(KNOWN_MEMBER, 10);

        private KnownMemberPriority() {}
    }

    /** Table 57. */
    static final class UpkeepPriority {
        static final Priority SHORT_LIVED = Priority.of(UPKEEP, 250);

        /** Userspace datapath: withholds an ACK that precedes the SYN-ACK, and so belongs to a peer's handshake. */
        static final Priority EARLY_ACK = Priority.of(UPKEEP, 220);

        /** A SYN for a copied connection without a FIN. */
        static final Priority DUPLICATE_SYN = Priority.of(UPKEEP, 210);

        /** Userspace datapath: a SYN for any other connection that is established and not closed. */
        static final Priority SYN_AFTER_HANDSHAKE = Priority.of(UPKEEP, 205);

        /** Userspace datapath: reports a SYN for a closed copy. */
        static final Priority REOPENED_COPY = Priority.of(UPKEEP, 204);

        /** A SYN that repeats an unanswered one. */
        static final Priority RETRY = Priority.of(UPKEEP, 200);

        /** A SYN for an entry that has seen a reply. */
        static final Priority REUSED_PORT = Priority.of(UPKEEP, 200);

        /** Kernel datapath: the client's reset of a handshake. */
        static final Priority HANDSHAKE_RESET = Priority.of(UPKEEP, 181);

        static final Priority RESET = Priority.of(UPKEEP, 180);

        /** A FIN for an entry that is not carried. */
        static final Priority FIRST_FIN = Priority.of(UPKEEP, 171);

        /** The client's FIN after the member's. */
        static final Priority SECOND_FIN = Priority.of(UPKEEP, 171);

        static final Priority FIN = Priority.of(UPKEEP, 170);
        static final Priority REPEATED_FIN = Priority.of(UPKEEP, 160);

        /** Data after both FINs. */
        static final Priority LATE_DATA = Priority.of(UPKEEP, 160);

        static final Priority CARRIED = Priority.of(UPKEEP, 150);

        /** A packet after that FIN, which may belong to the client's next connection. */
        static final Priority AFTER_SECOND_FIN = Priority.of(UPKEEP, 30);

        /** The last ACK. It passes like any other packet, but gets the megaflow mask of its connection's earlier ones. */
        static final Priority LAST_ACK = Priority.of(UPKEEP, 20);

        static final Priority OTHER = Priority.of(UPKEEP, 10);

        private UpkeepPriority() {}
    }

    /** Table 58. */
    static final class SourcePriority {
        static final Priority ZONE_FULL = Priority.of(SOURCE, 200);
        static final Priority RETRY = Priority.of(SOURCE, 150);
        /** Userspace datapath: the first packet from a port below 1024. */
        static final Priority LOW_PORT = Priority.of(SOURCE, 145);

        static final Priority ANCHOR = Priority.of(SOURCE, 130);
        static final Priority SHORT_LIVED = Priority.of(SOURCE, 120);
        static final Priority KEEP_LOW_PORT = Priority.of(SOURCE, 110);
        static final Priority TRANSLATE = Priority.of(SOURCE, 100);
        static final Priority NO_SOURCE = Priority.of(SOURCE, 10);

        private SourcePriority() {}
    }

    /** Table 59. */
    static final class PortCheckPriority {
        static final Priority QUEUED_COPY = Priority.of(PORT_CHECK, 120);
        static final Priority COPY_WITHOUT_LOW_PORT = Priority.of(PORT_CHECK, 115);
        static final Priority RETRY_WITHOUT_PORT = Priority.of(PORT_CHECK, 110);
        static final Priority COPY_WITH_CLIENT_SIDE = Priority.of(PORT_CHECK, 110);
        static final Priority COPY_WITHOUT_PORT = Priority.of(PORT_CHECK, 110);
        static final Priority RETRY_WITH_PORT = Priority.of(PORT_CHECK, 100);
        static final Priority OTHER_COPY = Priority.of(PORT_CHECK, 10);

        private PortCheckPriority() {}
    }

    /** Table 60. */
    static final class TranslatedPriority {
        static final Priority ICMPV6_REPAIR = Priority.of(TRANSLATED, 210);
        static final Priority REPORT = Priority.of(TRANSLATED, 205);
        static final Priority FORWARD = Priority.of(TRANSLATED, 200);
        static final Priority INVALID = Priority.of(TRANSLATED, 150);
        static final Priority ICMP = Priority.of(TRANSLATED, 140);
        static final Priority NO_LOW_PORT = Priority.of(TRANSLATED, 110);
        static final Priority NO_PORT = Priority.of(TRANSLATED, 100);

        private TranslatedPriority() {}
    }

    /** Table 61. */
    static final class PortReusePriority {
        static final Priority LISTENER = Priority.of(PORT_REUSE, 100);

        private PortReusePriority() {}
    }

    /** Table 62. */
    static final class ZonePriority {
        static final Priority LOOKUP = Priority.of(ZONE, 100);

        private ZonePriority() {}
    }

    /** Table 63. */
    static final class ClientReplyPriority {
        /** An ICMP error that may refuse a SYN. */
        static final Priority ICMP_REFUSAL = Priority.of(CLIENT_REPLY, 8510);

        static final Priority ICMP_ERROR = Priority.of(CLIENT_REPLY, 8500);

        /** Counts the SYN-ACKs that a client has not acknowledged yet. */
        static final Priority ACCEPTED = Priority.of(CLIENT_REPLY, 8010);

        static final Priority SINGLE_PORT = Priority.of(CLIENT_REPLY, 8000);
        static final Priority PORT_RANGE = Priority.of(CLIENT_REPLY, 1000);
        static final Priority ALL_PORTS = Priority.of(CLIENT_REPLY, 200);

        static final Priority NOT_SHORT_LIVED = Priority.of(CLIENT_REPLY, 70);

        /** The translated SYN of a path check. */
        static final Priority CHECK_SENT = Priority.of(CLIENT_REPLY, 67);

        /** Any other packet of the controller. */
        static final Priority CHECK_LOOKED_UP = Priority.of(CLIENT_REPLY, 66);

        /** A response to a path check. */
        static final Priority CHECK_RESPONSE = Priority.of(CLIENT_REPLY, 65);

        /** An untranslated SYN-ACK that table 0 has relayed already. */
        static final Priority UNKNOWN_HANDSHAKE = Priority.of(CLIENT_REPLY, 61);

        /** An untranslated TCP packet to an address for which this node responds. */
        static final Priority UNKNOWN = Priority.of(CLIENT_REPLY, 60);

        /** An untranslated packet to another node's address. */
        static final Priority PEER_SOURCE = Priority.of(CLIENT_REPLY, 50);

        /** Drops any other untranslated packet to one of this node's addresses. */
        static final Priority OWN_SOURCE = Priority.of(CLIENT_REPLY, 45);

        /** A response to a SYN that has only a member-side entry. */
        static final Priority TRIAL_RESPONSE = Priority.of(CLIENT_REPLY, 40);

        private ClientReplyPriority() {}
    }

    /** Table 65. */
    static final class ReplyUpkeepPriority {
        /** The first ACK after a probe of a closed connection, which reaches the client too. */
        static final Priority ACK_AFTER_END = Priority.of(REPLY_UPKEEP, 121);

        /** The first ACK, SYN-ACK or reset after a probe. */
        static final Priority RESPONSE = Priority.of(REPLY_UPKEEP, 120);

        /** Drops a relayed SYN-ACK that has met a closed entry. The client's ACK could reach the peer before the original. */
        static final Priority LEFTOVER = Priority.of(REPLY_UPKEEP, 116);

        /** Withholds the reset that rejects the ACK of a young connection, which may belong to a peer's handshake. */
        static final Priority REJECTED_ACK = Priority.of(REPLY_UPKEEP, 115);

        /** Withholds a reset after the end, because the client may have reused its port at a peer. */
        static final Priority RESET_AFTER_END = Priority.of(REPLY_UPKEEP, 115);

        /** Withholds the SYN-ACK of a handshake for which the controller may try other members. */
        static final Priority CONTESTED = Priority.of(REPLY_UPKEEP, 114);

        /** A reset that may refuse a SYN. */
        static final Priority REFUSAL = Priority.of(REPLY_UPKEEP, 113);

        /** Userspace datapath: records that a handshake has been answered. */
        static final Priority FIRST_SYN_ACK = Priority.of(REPLY_UPKEEP, 112);

        static final Priority REPEATED_FIN = Priority.of(REPLY_UPKEEP, 110);

        /** Data after both FINs. */
        static final Priority LATE_DATA = Priority.of(REPLY_UPKEEP, 110);

        static final Priority RESET = Priority.of(REPLY_UPKEEP, 110);
        static final Priority CARRIED = Priority.of(REPLY_UPKEEP, 110);
        /** It follows the others, so that a FIN gets the megaflow mask of its connection's earlier replies. */
        static final Priority FIN = Priority.of(REPLY_UPKEEP, 105);

        static final Priority OTHER = Priority.of(REPLY_UPKEEP, 100);

        private ReplyUpkeepPriority() {}
    }

    /** Table 66. */
    static final class RetryMemberPriority {
        static final Priority MEMBER = Priority.of(RETRY_MEMBER, 100);
        static final Priority OTHER = Priority.of(RETRY_MEMBER, 10);

        private RetryMemberPriority() {}
    }

    /** Table 67. */
    static final class RetryLeasePriority {
        static final Priority LEASE = Priority.of(RETRY_LEASE, 100);

        private RetryLeasePriority() {}
    }

    /** Table 68. */
    static final class HandshakePriority {
        /** Releases the SYN of a refused handshake to the controller. */
        static final Priority PARKED_SYN = Priority.of(HANDSHAKE, 210);

        /** Shows the SYN to the controller. */
        static final Priority REPEATED_SYN = Priority.of(HANDSHAKE, 200);

        /** Skips the check of table 59, because a refusal has deleted the member side. */
        static final Priority ABANDONED_SYN = Priority.of(HANDSHAKE, 160);

        static final Priority SYN = Priority.of(HANDSHAKE, 150);

        /** Withholds a reset or an ICMP error. */
        static final Priority REFUSAL = Priority.of(HANDSHAKE, 100);

        static final Priority ICMP_ERROR = Priority.of(HANDSHAKE, 20);
        static final Priority RESET = Priority.of(HANDSHAKE, 10);

        private HandshakePriority() {}
    }
}
