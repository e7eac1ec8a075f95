package io.quorumlb.ovs.pipeline.sharedport;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.ADOPTION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.ASKED_VIP;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.REPLY_LISTENER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.REPLY_STORE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.SUPERSEDE;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 14. */
    static final class AskedVipPriority {
        static final Priority OWN_ENTRY = Priority.of(ASKED_VIP, 60);
        static final Priority REPAIR = Priority.of(ASKED_VIP, 50);
        static final Priority CHECK = Priority.of(ASKED_VIP, 30);
        static final Priority REFRESH = Priority.of(ASKED_VIP, 20);
        static final Priority OTHER = Priority.of(ASKED_VIP, 10);

        private AskedVipPriority() {}
    }

    /** Table 101. */
    static final class ReplyStorePriority {
        static final Priority ADOPT = Priority.of(REPLY_STORE, 140);
        static final Priority HELD_LOOKUP = Priority.of(REPLY_STORE, 137);
        static final Priority HOLD = Priority.of(REPLY_STORE, 136);
        static final Priority HOLD_WITHOUT_ENTRY = Priority.of(REPLY_STORE, 135);
        static final Priority RELEASE = Priority.of(REPLY_STORE, 134);
        static final Priority HELD_OTHER = Priority.of(REPLY_STORE, 133);
        static final Priority HANDSHAKE = Priority.of(REPLY_STORE, 130);
        static final Priority REPEATED = Priority.of(REPLY_STORE, 120);
        static final Priority REPLACE = Priority.of(REPLY_STORE, 111);
        static final Priority ESTABLISH = Priority.of(REPLY_STORE, 110);
        static final Priority CLOSE = Priority.of(REPLY_STORE, 100);
        static final Priority RESTORE_CLOSED_LOOKUP = Priority.of(REPLY_STORE, 91);
        static final Priority RESTORE_CLOSED_WITHOUT_ENTRY = Priority.of(REPLY_STORE, 90);
        static final Priority OTHER = Priority.of(REPLY_STORE, 10);

        private ReplyStorePriority() {}
    }

    /** Table 102. */
    static final class SupersedePriority {
        static final Priority LOOKUP = Priority.of(SUPERSEDE, 100);
        static final Priority CLOSE = Priority.of(SUPERSEDE, 90);
        static final Priority OTHER = Priority.of(SUPERSEDE, 10);

        private SupersedePriority() {}
    }

    /** Table 103. */
    static final class ReplyListenerPriority {
        static final Priority SYN_ACK = Priority.of(REPLY_LISTENER, 160);
        static final Priority FIN = Priority.of(REPLY_LISTENER, 150);

        /** A closed entry; plus one for an absent entry. */
        static final Priority RESET = Priority.range(REPLY_LISTENER, 140, 2);

        static final Priority TIME_WAIT = Priority.of(REPLY_LISTENER, 130);

        /** A closed entry; plus one for an absent entry. */
        static final Priority EARLY_DATA = Priority.range(REPLY_LISTENER, 120, 2);

        static final Priority NO_ENTRY = Priority.of(REPLY_LISTENER, 40);
        static final Priority UNACCEPTED_HANDSHAKE = Priority.of(REPLY_LISTENER, 30);
        static final Priority ENTRY = Priority.of(REPLY_LISTENER, 10);

        private ReplyListenerPriority() {}
    }

    /** Table 104. */
    static final class AdoptionPriority {
        static final Priority OWN_ENTRY = Priority.of(ADOPTION, 100);
        static final Priority NO_ENTRY = Priority.of(ADOPTION, 91);
        static final Priority CLOSED_ENTRY = Priority.of(ADOPTION, 90);
        static final Priority HANDSHAKE_LOOKUP = Priority.of(ADOPTION, 20);
        static final Priority OTHER = Priority.of(ADOPTION, 10);

        private AdoptionPriority() {}
    }
}
