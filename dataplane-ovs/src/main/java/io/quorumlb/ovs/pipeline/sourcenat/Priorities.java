package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_ERROR;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_REPLY;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CONNECTION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.COPY_DESTINATION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.COPY_REPLY;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.COPY_RESERVATION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.COPY_SOURCE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.COPY_TRANSLATED;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.KNOWN_MEMBER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.MEMBER_REPLY;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.MEMBER_RESET;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.NEW_CONNECTION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.NEW_ENTRY;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.NEW_LABEL;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.PORT_CHECK;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.RELEASE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.REPLY_UPKEEP;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.SOURCE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.STORED_CONNECTION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.STORED_MEMBER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.STORED_SOURCE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.TRANSLATED;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.UPKEEP;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 50. */
    static final class ConnectionPriority {
        static final Priority EXPIRED = Priority.of(CONNECTION, 300);

        /** A SYN that finds the NAT entry of a recorded connection. */
        static final Priority REUSED_PORT = Priority.of(CONNECTION, 230);

        /** The first ACK or FIN of a connection that the table lacks. */
        static final Priority RECORD_HANDSHAKE = Priority.of(CONNECTION, 220);

        static final Priority UNRECORDED = Priority.of(CONNECTION, 210);

        /** The packet has a client-side entry. */
        static final Priority TRANSLATED = Priority.of(CONNECTION, 200);

        static final Priority SYN = Priority.of(CONNECTION, 110);
        static final Priority UNTRANSLATED = Priority.of(CONNECTION, 100);
        static final Priority OTHER = Priority.of(CONNECTION, 10);

        private ConnectionPriority() {}
    }

    /** Table 51. */
    static final class StoredConnectionPriority {
        static final Priority DUPLICATE_SYN = Priority.of(STORED_CONNECTION, 220);
        static final Priority OPENING = Priority.of(STORED_CONNECTION, 210);
        static final Priority NATIVE = Priority.of(STORED_CONNECTION, 200);
        static final Priority ESTABLISHED = Priority.of(STORED_CONNECTION, 100);
        static final Priority OTHER = Priority.of(STORED_CONNECTION, 10);

        private StoredConnectionPriority() {}
    }

    /** Table 53. */
    static final class UpkeepPriority {
        static final Priority CLOSE = Priority.of(UPKEEP, 200);
        static final Priority REPEAT_UDP = Priority.of(UPKEEP, 120);
        static final Priority CLEAR_SYN_SEEN = Priority.of(UPKEEP, 110);
        static final Priority MARK_CARRIED = Priority.of(UPKEEP, 100);
        static final Priority OTHER = Priority.of(UPKEEP, 10);

        private UpkeepPriority() {}
    }

    /** Table 54. */
    static final class NewConnectionPriority {
        static final Priority NEXT_TABLE = Priority.of(NEW_CONNECTION, 100);

        private NewConnectionPriority() {}
    }

    /** Table 56. */
    static final class KnownMemberPriority {
        /** Also refreshes the reply entry. */
        static final Priority COPIED_MIDSTREAM = Priority.of(KNOWN_MEMBER, 150);

        static final Priority COPIED = Priority.of(KNOWN_MEMBER, 140);
        static final Priority MEMBER = Priority.of(KNOWN_MEMBER, 100);
        static final Priority RELEASE = Priority.of(KNOWN_MEMBER, 10);

        private KnownMemberPriority() {}
    }

    /** Table 57. */
    static final class ReleasePriority {
        static final Priority REPORT = Priority.of(RELEASE, 100);

        private ReleasePriority() {}
    }

    /** Table 58. */
    static final class SourcePriority {
        static final Priority ZONE_FULL = Priority.of(SOURCE, 200);
        static final Priority RETRY = Priority.of(SOURCE, 150);
        static final Priority RECORDED = Priority.of(SOURCE, 140);
        static final Priority TRANSLATE = Priority.of(SOURCE, 100);
        static final Priority NO_SOURCE = Priority.of(SOURCE, 10);

        private SourcePriority() {}
    }

    /** Table 59. */
    static final class PortCheckPriority {
        static final Priority QUEUED_COPY = Priority.of(PORT_CHECK, 120);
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
        static final Priority STALE_ENTRY = Priority.of(TRANSLATED, 207);
        static final Priority RECORD = Priority.of(TRANSLATED, 205);
        static final Priority FORWARD = Priority.of(TRANSLATED, 200);
        static final Priority INVALID = Priority.of(TRANSLATED, 150);
        static final Priority ICMP = Priority.of(TRANSLATED, 140);
        static final Priority NO_PORT = Priority.of(TRANSLATED, 100);

        private TranslatedPriority() {}
    }

    /** Table 61. */
    static final class NewLabelPriority {
        static final Priority SOURCE = Priority.of(NEW_LABEL, 100);
        static final Priority OTHER = Priority.of(NEW_LABEL, 10);

        private NewLabelPriority() {}
    }

    /** Table 62. */
    static final class MemberReplyPriority {
        static final Priority STALE_SYN_ACK = Priority.of(MEMBER_REPLY, 110);
        static final Priority TRANSLATED = Priority.of(MEMBER_REPLY, 100);
        static final Priority COPIED = Priority.of(MEMBER_REPLY, 90);
        static final Priority COPIED_ERROR = Priority.of(MEMBER_REPLY, 90);
        static final Priority PEER_SOURCE = Priority.of(MEMBER_REPLY, 50);

        private MemberReplyPriority() {}
    }

    /** Table 63. */
    static final class ClientReplyPriority {
        static final Priority COPIED_ERROR = Priority.of(CLIENT_REPLY, 8501);
        static final Priority ICMP_ERROR = Priority.of(CLIENT_REPLY, 8500);
        static final Priority SINGLE_PORT = Priority.of(CLIENT_REPLY, 8000);
        static final Priority PORT_RANGE = Priority.of(CLIENT_REPLY, 1000);
        static final Priority ALL_PORTS = Priority.of(CLIENT_REPLY, 200);

        private ClientReplyPriority() {}
    }

    /** Table 65. */
    static final class ReplyUpkeepPriority {
        static final Priority COPIED_RESET = Priority.of(REPLY_UPKEEP, 220);
        static final Priority MARK_CARRIED = Priority.of(REPLY_UPKEEP, 210);
        static final Priority COPIED = Priority.of(REPLY_UPKEEP, 200);
        static final Priority RESET = Priority.of(REPLY_UPKEEP, 110);
        static final Priority UDP = Priority.of(REPLY_UPKEEP, 110);
        static final Priority OTHER = Priority.of(REPLY_UPKEEP, 100);

        private ReplyUpkeepPriority() {}
    }

    /** Table 66. */
    static final class MemberResetPriority {
        static final Priority CLOSE = Priority.of(MEMBER_RESET, 100);
        static final Priority OTHER = Priority.of(MEMBER_RESET, 10);

        private MemberResetPriority() {}
    }

    /** Table 67. */
    static final class ClientErrorPriority {
        static final Priority COPIED = Priority.of(CLIENT_ERROR, 100);
        static final Priority OTHER = Priority.of(CLIENT_ERROR, 10);

        private ClientErrorPriority() {}
    }

    /** Table 92. */
    static final class NewEntryPriority {
        static final Priority ON_LINK = Priority.of(NEW_ENTRY, 200);
        static final Priority WRITE = Priority.of(NEW_ENTRY, 100);

        private NewEntryPriority() {}
    }

    /** Table 93. */
    static final class StoredSourcePriority {
        static final Priority SOURCE = Priority.of(STORED_SOURCE, 100);
        static final Priority OTHER = Priority.of(STORED_SOURCE, 10);

        private StoredSourcePriority() {}
    }

    /** Table 94. */
    static final class StoredMemberPriority {
        static final Priority MEMBER = Priority.of(STORED_MEMBER, 100);
        static final Priority OTHER = Priority.of(STORED_MEMBER, 10);

        private StoredMemberPriority() {}
    }

    /** Table 95. */
    static final class CopyDestinationPriority {
        static final Priority MEMBER = Priority.of(COPY_DESTINATION, 100);
        static final Priority OTHER = Priority.of(COPY_DESTINATION, 10);

        private CopyDestinationPriority() {}
    }

    /** Table 96. */
    static final class CopySourcePriority {
        static final Priority SOURCE = Priority.of(COPY_SOURCE, 100);
        static final Priority OTHER = Priority.of(COPY_SOURCE, 10);

        private CopySourcePriority() {}
    }

    /** Table 97. */
    static final class CopyTranslatedPriority {
        static final Priority DERIVE_WITHOUT_LOOKUP = Priority.of(COPY_TRANSLATED, 110);
        static final Priority DERIVE = Priority.of(COPY_TRANSLATED, 100);
        static final Priority FORWARD = Priority.of(COPY_TRANSLATED, 10);

        private CopyTranslatedPriority() {}
    }

    /** Table 98. */
    static final class CopyReservationPriority {
        static final Priority NAT_ENTRY = Priority.of(COPY_RESERVATION, 200);
        static final Priority INVALID = Priority.of(COPY_RESERVATION, 200);
        static final Priority REFRESH_WITHOUT_ENTRY = Priority.of(COPY_RESERVATION, 130);
        static final Priority REFRESH = Priority.of(COPY_RESERVATION, 120);
        static final Priority CLOSE = Priority.of(COPY_RESERVATION, 110);
        static final Priority RESTORE_CLOSED_WITHOUT_ENTRY = Priority.of(COPY_RESERVATION, 106);
        static final Priority RESTORE_CLOSED = Priority.of(COPY_RESERVATION, 105);
        static final Priority REPLACE = Priority.of(COPY_RESERVATION, 100);

        private CopyReservationPriority() {}
    }

    /** Table 99. */
    static final class CopyReplyPriority {
        static final Priority ON_LINK = Priority.of(COPY_REPLY, 100);
        static final Priority OTHER = Priority.of(COPY_REPLY, 10);

        private CopyReplyPriority() {}
    }
}
