package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.revision.Revision;

/** The deterministic state machine: nodes that apply the same commands in the same order reach the same state. */
public final class StateMachine {
    /** A checkpoint that never abandons the command. */
    static final Runnable RUN_TO_COMPLETION = () -> {};

    /** The field that a rejection names if its cause is a bug in this program. */
    public static final String INTERNAL_ERROR = "internal_error";

    private StateMachine() {}

    /** The first feature level at which the state keeps a revision history. */
    private static final int REVISIONS_SINCE = 1;

    /** Applies a command and returns the next state and the outcome. A rejected command leaves the state unchanged. */
    public static Applied apply(ClusterState state, Command command) {
        return apply(state, command, RUN_TO_COMPLETION);
    }

    /**
     * Applies a committed entry of the Raft log. An exception rejects the entry and leaves the state as it was: every node would
     * throw it, also after each restart, so it must not stop them.
     */
    public static Applied applyCommitted(ClusterState state, Command command) {
        try {
            return apply(state, command);
        } catch (RuntimeException e) {
            return Reply.refused(
                    state,
                    Cause.INVALID,
                    INTERNAL_ERROR,
                    "an internal error rejected this change and nothing was written; report it as a bug: " + e);
        }
    }

    /**
     * Applies a command for a caller that may give up, such as a dry run. Never use this for an entry of the Raft log.
     *
     * @param checkpoint runs between the steps of a batch and may throw to abandon it; it cannot change the result
     */
    public static Applied apply(ClusterState state, Command command, Runnable checkpoint) {
        Applied applied = made(state, command, checkpoint);
        ClusterState next = applied.state();
        return next.revision() == state.revision() || next.featureLevel() < REVISIONS_SINCE
                ? applied
                : new Applied(next.with(revision(state, next, command)), applied.outcome());
    }

    private static Revision revision(ClusterState before, ClusterState after, Command command) {
        Revision.Cause cause = switch (command) {
            case Command.PassTime _ -> Revision.Cause.TIME;
            case Command.CommitGeneration commit ->
                commit.footing() == Command.CommitGeneration.Footing.UPGRADE
                        ? Revision.Cause.UPGRADE
                        : Revision.Cause.TRIAL;
            default -> Revision.Cause.WRITE;
        };
        long write = after.requests().audit().last();
        return Revision.between(
                before.configuration(),
                after.configuration(),
                after.requests().clockMillis(),
                cause,
                write == before.requests().audit().last() ? 0 : write);
    }

    /** Applies a command without recording its revision. Also called for the command inside a client's write. */
    static Applied made(ClusterState state, Command command, Runnable checkpoint) {
        return switch (command) {
            case Command.Edit edit -> Edits.apply(state, edit);
            case Command.Batch batch -> Edits.apply(state, batch, checkpoint);
            case Command.CompactPool(String pool, int movedMax) -> PoolMembers.compact(state, pool, movedMax);
            case Command.SetSlotFunction(var function) ->
                new Applied(state.with(function), new Outcome.Done(0, state.revision()));
            case Command.SetFeatureLevel(int level) -> raise(state, level);
            case Command.SetService set -> NodeService.set(state, set);
            case Command.FoundCluster found -> Membership.found(state, found);
            case Command.SetNode set -> Membership.set(state, set);
            case Command.RemoveNode remove -> Membership.remove(state, remove);
            case Command.SetMaintenance set -> NodeService.maintain(state, set);
            case Command.AssignGateways assign -> Gateways.assign(state, assign);
            case Command.CommitGeneration commit -> Generations.commit(state, commit);
            case Command.Requested write -> RequestedWrites.apply(state, write, checkpoint);
            case Command.OverrideGuards(String pool, var override) -> Generations.override(state, pool, override);
            case Command.HoldMember hold -> TimedMembers.hold(state, hold);
            case Command.ReleaseMember release -> TimedMembers.release(state, release);
            case Command.DrainMember drain -> TimedMembers.drain(state, drain);
            case Command.RampMember ramp -> TimedMembers.ramp(state, ramp);
            case Command.RampWeight ramp -> TimedMembers.rampWeight(state, ramp);
            case Command.PassTime(long millis) -> Passing.pass(state, millis);
        };
    }

    /** The level never falls, because the state may already use features of the current one. */
    private static Applied raise(ClusterState state, int level) {
        return level < state.featureLevel()
                ? Reply.refused(
                        state,
                        Cause.STALE,
                        "feature_level",
                        "the cluster is at feature level %d and cannot go back to %d"
                                .formatted(state.featureLevel(), level))
                : new Applied(state.withFeatureLevel(level), new Outcome.Done(0, state.revision()));
    }
}
