package io.quorumlb.ovs.pipeline.admission;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_RATE_CHECK;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_RATE_RESULT;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CONNECTION_RATE;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 7. */
    static final class ClientRateResultPriority {
        static final Priority ADMITTED = Priority.of(CLIENT_RATE_RESULT, 110);
        static final Priority REJECTED = Priority.of(CLIENT_RATE_RESULT, 100);

        private ClientRateResultPriority() {}
    }

    /** Table 9. */
    static final class ConnectionRatePriority {
        static final Priority UDP_LOOKUP = Priority.of(CONNECTION_RATE, 130);
        static final Priority KNOWN_FLOW = Priority.of(CONNECTION_RATE, 120);
        static final Priority CLIENT_CHECK = Priority.of(CONNECTION_RATE, 115);
        static final Priority NEW_CONNECTION = Priority.of(CONNECTION_RATE, 110);
        static final Priority OTHER = Priority.of(CONNECTION_RATE, 100);

        private ConnectionRatePriority() {}
    }

    /** Table 124. */
    static final class ClientRateCheckPriority {
        static final Priority ON_LINK = Priority.of(CLIENT_RATE_CHECK, 110);
        static final Priority OTHER = Priority.of(CLIENT_RATE_CHECK, 100);

        private ClientRateCheckPriority() {}
    }
}
