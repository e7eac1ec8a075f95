package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.state.ClusterState.LastIds;
import io.quorumlb.consensus.model.Model;

/** Factories for the results that all commands share. */
public final class ApplyResults {
    private ApplyResults() {}

    public static ApplyResult created(ClusterState state, Model next, LastIds ids, int id) {
        return new ApplyResult(state.withConfiguration(next, ids), new Outcome.Done(id, state.revision() + 1));
    }

    public static ApplyResult changed(ClusterState state, Model next, int id) {
        if (next.equals(state.model())) {
            return new ApplyResult(state, new Outcome.Done(id, state.revision()));
        }
        return created(state, next, state.lastIds(), id);
    }

    public static ApplyResult rejected(ClusterState state, Cause cause, String field, String message) {
        return new ApplyResult(state, new Outcome.Rejected(cause, field, message));
    }

    public static ApplyResult notFound(ClusterState state, String field, ObjectRef object) {
        return new ApplyResult(state, Rejections.notFound(field, object));
    }
}
