package io.quorumlb.ovs.pipeline.listener;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.LISTENER;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 8. */
    static final class ListenerPriority {
        /** Packets that lack their protocol's ports. */
        static final Priority MALFORMED = Priority.of(LISTENER, 9000);

        static final Priority SINGLE_PORT = Priority.of(LISTENER, 8000);

        /** Plus the number of enclosing ranges. */
        static final Priority PORT_RANGE = Priority.range(LISTENER, 1000, 7000);

        static final Priority ALL_PORTS = Priority.of(LISTENER, 200);
        static final Priority ALL_PROTOCOLS = Priority.of(LISTENER, 100);
        static final Priority UNKNOWN_PORT = Priority.of(LISTENER, 10);

        private ListenerPriority() {}
    }
}
