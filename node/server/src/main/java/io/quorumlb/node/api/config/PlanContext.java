package io.quorumlb.node.api.config;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.write.EntrySize;
import io.quorumlb.node.api.write.LinkChecks;
import io.quorumlb.node.api.write.OwnRevisions;
import io.quorumlb.node.core.leader.FeatureLevelUpgrade;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;

/**
 * The state that a write is planned from.
 *
 * @param state the responding node's state
 * @param origin the write's request ID and preconditions
 * @param dryRun true if the response must predict the effect on the slot tables, and nothing is committed
 */
record PlanContext(NodeState state, Origin origin, boolean dryRun, MonotonicTime now) {
    ClusterState cluster() {
        return state.cluster();
    }

    Model model() {
        return state.cluster().model();
    }

    /** Returns a context that requires the given revision, unless the caller's options require one. */
    PlanContext expecting(long revision) {
        return new PlanContext(state, origin.expecting(origin.expectedRevision().orElse(revision)), dryRun, now);
    }

    /**
     * Applies a command to a copy of the state.
     *
     * @throws io.grpc.StatusRuntimeException if the state machine rejects it, it cannot work on the nodes' links, or it does not fit into a Raft log entry
     */
    ConfigChange simulate(Command command) {
        if (dryRun) {
            // The leader checks this for a write.
            int level = cluster().featureLevel();
            FeatureLevels.unmetLevel(command, level).ifPresent(needed -> {
                throw ApiErrors.tooNew(
                        new ProposeOutcome.TooNew(needed, level), FeatureLevelUpgrade.blockers(state, needed, now));
            });
        }
        Origin expecting = OwnRevisions.skip(expecting(cluster().revision()).origin(), cluster());
        var write = new Command.Requested(expecting, command);
        ApplyResult result = StateMachine.apply(cluster(), write, RoleThreads::throwIfCancelled);
        RoleThreads.throwIfCancelled();
        if (result.outcome() instanceof Outcome.Rejected rejection) {
            throw ApiErrors.rejected(rejection);
        }
        LinkChecks.require(state, command, result.state().model());
        EntrySize.check(command, "site").ifPresent(rejection -> {
            throw ApiErrors.rejected(rejection);
        });
        return new ConfigChange(this, command, result.state());
    }
}
