package io.quorumlb.ovs.pipeline.lease;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.LEASE;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 140. */
    static final class LeasePriority {
        static final Priority CLOCK = Priority.of(LEASE, 200);
        static final Priority GRANT = Priority.of(LEASE, 100);

        private LeasePriority() {}
    }
}
