package io.quorumlb.ovs.pipeline.limit;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_LIMIT;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 123. */
    static final class ClientLimitPriority {
        static final Priority SELECT_GROUP = Priority.of(CLIENT_LIMIT, 200);
        static final Priority METER = Priority.of(CLIENT_LIMIT, 100);

        private ClientLimitPriority() {}
    }
}
