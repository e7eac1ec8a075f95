package io.quorumlb.ovs.pipeline.filter;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.PREFIXES;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.SOURCE_FILTER;

import io.quorumlb.ovs.flow.PrefixFlows;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 120. */
    static final class SourceFilterPriority {
        static final Priority PASS = Priority.of(SOURCE_FILTER, 300);
        static final Priority DENIED = Priority.of(SOURCE_FILTER, 200);
        static final Priority NOT_ALLOWED = Priority.of(SOURCE_FILTER, 100);

        private SourceFilterPriority() {}
    }

    /** Table 121. */
    static final class PrefixesPriority {
        /** {@link PrefixFlows} holds these flows in compact form. */
        static final Priority LISTED = Priority.of(PREFIXES, PrefixFlows.PRIORITY);

        static final Priority UNLISTED = Priority.of(PREFIXES, 10);

        private PrefixesPriority() {}
    }
}
