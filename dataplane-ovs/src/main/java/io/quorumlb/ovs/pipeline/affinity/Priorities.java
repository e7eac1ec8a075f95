package io.quorumlb.ovs.pipeline.affinity;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENTS;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_COPY;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_LEASE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_RECORD;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_REFRESH;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 106. */
    static final class ClientsPriority {
        /** Plus the flow's lifetime in seconds. */
        static final Priority LIFETIME = Priority.range(CLIENTS, 0, 0x10000);

        private ClientsPriority() {}
    }

    /** Table 107. */
    static final class ClientRecordPriority {
        static final Priority NO_MEMBER = Priority.of(CLIENT_RECORD, 200);

        /** The controller records a new or changed client. */
        static final Priority LEASED = Priority.of(CLIENT_RECORD, 150);

        static final Priority LEARN = Priority.of(CLIENT_RECORD, 100);
        static final Priority OTHER = Priority.of(CLIENT_RECORD, 10);

        private ClientRecordPriority() {}
    }

    /** Table 108. */
    static final class ClientCopyPriority {
        /** The slot's previous owner has lost its clients. */
        static final Priority CHANGED_IN_VACATED_SLOT = Priority.of(CLIENT_COPY, 111);

        static final Priority CHANGED = Priority.of(CLIENT_COPY, 110);
        static final Priority URGENT_SYN = Priority.of(CLIENT_COPY, 100);
        static final Priority STORED_IN_VACATED_SLOT = Priority.of(CLIENT_COPY, 51);
        static final Priority STORED = Priority.of(CLIENT_COPY, 50);
        static final Priority OTHER = Priority.of(CLIENT_COPY, 10);

        private ClientCopyPriority() {}
    }

    /** Table 109. */
    static final class ClientLeasePriority {
        static final Priority POOL = Priority.of(CLIENT_LEASE, 100);
        static final Priority OTHER = Priority.of(CLIENT_LEASE, 10);

        private ClientLeasePriority() {}
    }

    /** Table 110. */
    static final class ClientRefreshPriority {
        static final Priority LEASED = Priority.of(CLIENT_REFRESH, 100);
        static final Priority OTHER = Priority.of(CLIENT_REFRESH, 10);

        private ClientRefreshPriority() {}
    }
}
