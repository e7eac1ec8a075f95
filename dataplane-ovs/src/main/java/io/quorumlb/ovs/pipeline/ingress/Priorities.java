package io.quorumlb.ovs.pipeline.ingress;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 33. */
    static final class AdvertisementPriority {
        static final Priority ADVERTISEMENT = Priority.of(PipelineTable.ADVERTISEMENT, 100);

        private AdvertisementPriority() {}
    }
}
