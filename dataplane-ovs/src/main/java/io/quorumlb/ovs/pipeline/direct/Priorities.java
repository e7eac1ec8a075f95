package io.quorumlb.ovs.pipeline.direct;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.NODE_MEMBER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.PROBE_REPLY;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 19. */
    static final class NodeMemberPriority {
        /** Drops a packet whose TTL the mark would not lower, so that none can loop. */
        static final Priority EXPIRED = Priority.of(NODE_MEMBER, 110);

        static final Priority MARK = Priority.of(NODE_MEMBER, 100);

        private NodeMemberPriority() {}
    }

    /** Table 70. */
    static final class ProbeReplyPriority {
        static final Priority ICMP_ERROR = Priority.of(PROBE_REPLY, 110);
        static final Priority REPLY = Priority.of(PROBE_REPLY, 100);

        private ProbeReplyPriority() {}
    }
}
