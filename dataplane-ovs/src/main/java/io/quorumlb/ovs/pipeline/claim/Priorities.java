package io.quorumlb.ovs.pipeline.claim;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLAIM_REVISION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLAIM_SENDER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.YIELD;

import io.quorumlb.ovs.packet.VipClaim;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 1. */
    static final class ClaimSenderPriority {
        static final Priority PEER = Priority.of(CLAIM_SENDER, 100);

        private ClaimSenderPriority() {}
    }

    /** Table 2. */
    static final class ClaimRevisionPriority {
        /** Plus the position of the bit, so that the highest one decides. */
        static final Priority DIFFERING_BIT = Priority.range(CLAIM_REVISION, 100, VipClaim.REVISION_BITS);

        private ClaimRevisionPriority() {}
    }

    /** Table 3. */
    static final class YieldPriority {
        static final Priority OWNED_VIP = Priority.of(YIELD, 100);

        private YieldPriority() {}
    }
}
