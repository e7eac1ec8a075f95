package io.quorumlb.ovs.pipeline.tunnel;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.TUNNEL;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 130. */
    static final class TunnelPriority {
        static final Priority TOO_BIG = Priority.of(TUNNEL, 410);

        /** A packet that is too big, before it is counted. */
        static final Priority RECIRCULATE = Priority.of(TUNNEL, 400);

        static final Priority OVERFLOW_LOOP = Priority.of(TUNNEL, 300);
        static final Priority PROBE_TRANSLATE = Priority.of(TUNNEL, 150);
        static final Priority PROBE_RECORD = Priority.of(TUNNEL, 140);
        static final Priority ENCAPSULATE = Priority.of(TUNNEL, 100);

        private TunnelPriority() {}
    }
}
