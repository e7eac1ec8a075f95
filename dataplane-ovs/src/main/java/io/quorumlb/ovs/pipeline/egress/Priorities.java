package io.quorumlb.ovs.pipeline.egress;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.TTL;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 20. */
    static final class TtlPriority {
        static final Priority EXPIRED = Priority.of(TTL, 200);
        static final Priority DECREMENT = Priority.of(TTL, 10);

        private TtlPriority() {}
    }
}
