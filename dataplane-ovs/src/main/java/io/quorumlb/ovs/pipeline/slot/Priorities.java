package io.quorumlb.ovs.pipeline.slot;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.FINGERPRINT;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.MARKER;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 40. */
    static final class FingerprintPriority {
        static final Priority PROBE = Priority.of(FINGERPRINT, 100);

        private FingerprintPriority() {}
    }

    /** Table 250. */
    static final class MarkerPriority {
        static final Priority POOL = Priority.of(MARKER, 100);

        private MarkerPriority() {}
    }
}
