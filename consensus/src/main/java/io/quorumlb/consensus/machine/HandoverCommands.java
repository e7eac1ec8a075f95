package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.pool.Handovers;

/** Applies the leader's commands for the replicated connection table. */
final class HandoverCommands {
    private HandoverCommands() {}

    /** The tag never changes: during a change the switches would reject each other's copies. */
    static ApplyResult setTag(ClusterState state, long tag) {
        if (state.connectionTag().isPresent()) {
            return ApplyResults.rejected(state, Cause.STALE, "connection_tag", "the cluster already has a tag");
        }
        if (tag == 0) {
            return ApplyResults.rejected(state, Cause.INVALID, "connection_tag", "the tag must not be 0");
        }
        return new ApplyResult(state.withHandovers(new Handovers(tag)), new Outcome.Done(0, state.revision()));
    }
}
