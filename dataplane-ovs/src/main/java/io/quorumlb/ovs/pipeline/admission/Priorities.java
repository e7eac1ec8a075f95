package io.quorumlb.ovs.pipeline.admission;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CONNECTION_RATE;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 9. */
    static final class ConnectionRatePriority {
        static final Priority UDP_LOOKUP = Priority.of(CONNECTION_RATE, 130);
        static final Priority KNOWN_FLOW = Priority.of(CONNECTION_RATE, 120);
        static final Priority NEW_CONNECTION = Priority.of(CONNECTION_RATE, 110);
        static final Priority OTHER = Priority.of(CONNECTION_RATE, 100);

        private ConnectionRatePriority() {}
    }
}
