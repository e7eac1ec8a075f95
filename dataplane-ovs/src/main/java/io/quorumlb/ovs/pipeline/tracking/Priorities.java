package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.APPLY_COPY;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.COMPARISON;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.ENTRY;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.ERROR_MEMBER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.LOOKUP;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.MEMBER_END;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.POOL;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.STORE;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 78. */
    static final class MemberEndPriority {
        static final Priority HELD = Priority.of(MEMBER_END, 120);
        static final Priority RESET = Priority.of(MEMBER_END, 110);
        static final Priority FIRST_END = Priority.of(MEMBER_END, 100);
        static final Priority OTHER = Priority.of(MEMBER_END, 10);

        private MemberEndPriority() {}
    }

    /** Table 80. */
    static final class PoolPriority {
        static final Priority TRACKED = Priority.of(POOL, 100);
        static final Priority OTHER = Priority.of(POOL, 10);

        private PoolPriority() {}
    }

    /** Table 81. */
    static final class LookupPriority {
        static final Priority RELEASED = Priority.of(LOOKUP, 200);
        static final Priority TCP_OR_UDP = Priority.of(LOOKUP, 100);
        static final Priority OTHER = Priority.of(LOOKUP, 10);

        private LookupPriority() {}
    }

    /** Table 82. */
    static final class EntryPriority {
        static final Priority REUSED_PORT = Priority.of(ENTRY, 200);
        static final Priority VALID = Priority.of(ENTRY, 100);
        static final Priority OTHER = Priority.of(ENTRY, 10);

        private EntryPriority() {}
    }

    /** Table 84. */
    static final class ComparisonPriority {
        /** Plus the position of the bit. */
        static final Priority DIFFERING_BIT = Priority.range(COMPARISON, 100, ConnectionEntry.MEMBER_BITS);

        static final Priority EQUAL = Priority.of(COMPARISON, 10);

        private ComparisonPriority() {}
    }

    /** Table 87. */
    static final class StorePriority {
        static final Priority OPEN = Priority.of(STORE, 140);
        static final Priority REPLACE = Priority.of(STORE, 130);
        static final Priority ESTABLISH = Priority.of(STORE, 120);
        static final Priority CLOSE = Priority.of(STORE, 110);
        static final Priority COMMIT = Priority.of(STORE, 10);

        private StorePriority() {}
    }

    /** Table 91. */
    static final class ApplyCopyPriority {
        static final Priority FINISH_OVER_HELD = Priority.of(APPLY_COPY, 150);
        static final Priority FINISH_BY_RESET = Priority.of(APPLY_COPY, 145);
        static final Priority FINISH = Priority.of(APPLY_COPY, 140);
        static final Priority HOLD = Priority.of(APPLY_COPY, 140);
        static final Priority NOT_APPLICABLE = Priority.of(APPLY_COPY, 130);
        static final Priority RESTORE_OVER_CLOSED = Priority.of(APPLY_COPY, 120);
        static final Priority OPEN_OVER_CLOSED = Priority.of(APPLY_COPY, 110);
        static final Priority CLOSE_WITHOUT_ENTRY = Priority.of(APPLY_COPY, 110);
        static final Priority RESTORE_OVER_CARRIED = Priority.of(APPLY_COPY, 110);
        static final Priority CLOSE_OVER_CLOSED = Priority.of(APPLY_COPY, 105);
        static final Priority CLOSE_BY_RESET = Priority.of(APPLY_COPY, 102);
        static final Priority OPEN = Priority.of(APPLY_COPY, 100);
        static final Priority CLOSE = Priority.of(APPLY_COPY, 100);
        static final Priority RESTORE = Priority.of(APPLY_COPY, 100);
        static final Priority RESTORE_CLOSED_WITHOUT_ENTRY = Priority.of(APPLY_COPY, 100);
        static final Priority RESTORE_CLOSED_OVER_CLOSED = Priority.of(APPLY_COPY, 95);
        static final Priority RESTORE_CLOSED_OVER_OPEN = Priority.of(APPLY_COPY, 90);

        private ApplyCopyPriority() {}
    }

    /** Table 100. */
    static final class ErrorMemberPriority {
        static final Priority RELATED = Priority.of(ERROR_MEMBER, 100);
        static final Priority OTHER = Priority.of(ERROR_MEMBER, 10);

        private ErrorMemberPriority() {}
    }
}
