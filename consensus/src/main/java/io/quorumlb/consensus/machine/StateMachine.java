package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.edit.DiscoveryCommands;
import io.quorumlb.consensus.machine.edit.Edits;
import io.quorumlb.consensus.machine.edit.MemberEdits;
import io.quorumlb.consensus.machine.edit.MemberRuns;
import io.quorumlb.consensus.machine.edit.MemberTimerCommands;
import io.quorumlb.consensus.machine.edit.MemberTimerExpiry;
import io.quorumlb.consensus.machine.generation.GenerationCommits;
import io.quorumlb.consensus.machine.generation.HandoverCommands;
import io.quorumlb.consensus.machine.generation.HandoverUpdate;
import io.quorumlb.consensus.machine.generation.Primaries;
import io.quorumlb.consensus.machine.node.GatewayAssignments;
import io.quorumlb.consensus.machine.node.MembershipCommands;
import io.quorumlb.consensus.machine.node.NodeServiceCommands;
import io.quorumlb.consensus.machine.node.OwnershipCommands;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.FormerLeases;
import io.quorumlb.consensus.machine.state.RequestCache;
import io.quorumlb.consensus.machine.webhook.MemberEvents;
import io.quorumlb.consensus.machine.webhook.VipEvents;
import io.quorumlb.consensus.machine.webhook.WebhookCommands;
import io.quorumlb.consensus.revision.Revision;
import io.quorumlb.feature.Feature;
import java.util.Optional;

/**
 * The deterministic state machine: nodes that apply the same commands in the same order reach the same state. {@link StateInvariants} lists what every command preserves.
 */
public final class StateMachine {
    /** The field that a rejection names if its cause is a bug in this program. */
    public static final String INTERNAL_ERROR = "internal_error";

    private StateMachine() {}

    /** Applies a command and returns the next state and the outcome. A rejected command leaves the state unchanged. */
    public static ApplyResult apply(ClusterState state, Command command) {
        return apply(state, command, Edits.RUN_TO_COMPLETION);
    }

    /**
     * Applies a committed entry of the Raft log. An exception rejects the entry and leaves the state as it was: every
     * node would throw it, also after each restart, so it must not stop them.
     */
    public static ApplyResult applyCommitted(ClusterState state, Command command) {
        try {
            return apply(state, command);
        } catch (RuntimeException e) {
            return ApplyResults.rejected(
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
    public static ApplyResult apply(ClusterState state, Command command, Runnable checkpoint) {
        ApplyResult applied = dispatch(state, command, checkpoint);
        ClusterState next = MemberEvents.publish(state, HandoverUpdate.after(state, applied.state()));
        next = VipEvents.publish(state, next, command);
        boolean recorded = next.revision() != state.revision() && next.supports(Feature.REVISION_HISTORY);
        var result = new ApplyResult(recorded ? next.with(revision(state, next, command)) : next, applied.outcome());
        assert StateInvariants.hold(state, result);
        return result;
    }

    /**
     * Returns the rejection that a write would get in this state, apart from those that depend on the leader's clock
     * or on a bug. The Raft log decides those.
     */
    public static Optional<Outcome.Rejected> predictRejection(ClusterState state, Command.Requested write) {
        boolean seen = state.requests().lookup(write.origin().request()).isPresent();
        try {
            ApplyResult result =
                    dispatch(seen ? state : state.withRequests(RequestCache.none()), write, Edits.RUN_TO_COMPLETION);
            return result.outcome() instanceof Outcome.Rejected rejection ? Optional.of(rejection) : Optional.empty();
        } catch (RuntimeException _) {
            return Optional.empty();
        }
    }

    private static Revision revision(ClusterState before, ClusterState after, Command command) {
        Revision.Cause cause = switch (command) {
            case Command.AdvanceClock _ -> Revision.Cause.TIME;
            case Command.SyncDiscovered _ -> Revision.Cause.DNS;
            case Command.SetNode _ when after.supports(Feature.GATEWAY_REVISIONS) -> Revision.Cause.GATEWAYS;
            case Command.CommitGeneration commit ->
                commit.basis() == Command.CommitGeneration.Basis.UPGRADE
                        ? Revision.Cause.UPGRADE
                        : Revision.Cause.TRIAL;
            default -> Revision.Cause.WRITE;
        };
        long write = after.requests().audit().last();
        String caller =
                command instanceof Command.Requested(Origin origin, var _) && after.supports(Feature.FAIR_SHARES)
                        ? origin.author().map(author -> author.caller().name()).orElse("")
                        : "";
        return Revision.between(
                        before.configuration(),
                        after.configuration(),
                        after.requests().clockMillis(),
                        cause,
                        write == before.requests().audit().last() ? 0 : write)
                .by(caller);
    }

    /** Applies a command without recording its revision. Also called for the command inside a client's write. */
    static ApplyResult dispatch(ClusterState state, Command command, Runnable checkpoint) {
        return switch (command) {
            case Command.Edit edit -> Edits.apply(state, edit);
            case Command.Batch batch
            when !batch.timers().isEmpty() -> MemberTimerCommands.apply(state, batch, checkpoint);
            case Command.Batch batch -> Edits.apply(state, batch, checkpoint);
            case Command.CompactPool(String pool, int movedMax) -> MemberEdits.compact(state, pool, movedMax);
            case Command.SyncDiscovered sync -> DiscoveryCommands.sync(state, sync);
            case Command.SetSlotFunction(var function) ->
                new ApplyResult(state.with(function), new Outcome.Done(0, state.revision()));
            case Command.SetProvisionalTakeover(boolean enabled) ->
                new ApplyResult(state.withProvisionalTakeoverDisabled(!enabled), new Outcome.Done(0, state.revision()));
            case Command.SetFailoverTime(var time) ->
                new ApplyResult(state.withFailoverTime(time), new Outcome.Done(0, state.revision()));
            case Command.RecordBackup() ->
                new ApplyResult(
                        state.withLastBackupMillis(state.requests().clockMillis()),
                        new Outcome.Done(0, state.revision()));
            case Command.ResetConnections(var reset) ->
                new ApplyResult(state.with(reset), new Outcome.Done(0, state.revision()));
            case Command.SetFeatureLevel(int level) -> raiseFeatureLevel(state, level);
            case Command.SetConnectionTag(long tag) -> HandoverCommands.setTag(state, tag);
            case Command.TrackSlots(var planned) -> HandoverCommands.trackSlots(state, planned);
            case Command.MoveListeners(long revision) -> HandoverCommands.moveListeners(state, revision);
            case Command.EndLearning(long revision) -> HandoverCommands.endLearning(state, revision);
            case Command.EndHandovers end -> HandoverCommands.end(state, end);
            case Command.RecordUnconfirmed(var nodes) -> HandoverCommands.recordUnconfirmed(state, nodes);
            case Command.SetFailedNodes(var nodes) -> HandoverCommands.setFailedNodes(state, nodes);
            case Command.SetService set -> NodeServiceCommands.set(state, set);
            case Command.BootstrapCluster bootstrap -> MembershipCommands.bootstrap(state, bootstrap);
            case Command.SetNode set -> MembershipCommands.set(state, set);
            case Command.RemoveNode remove -> MembershipCommands.remove(state, remove);
            case Command.SetClusterPorts(var ports) ->
                new ApplyResult(state.withNodes(state.nodes().withPorts(ports)), new Outcome.Done(0, state.revision()));
            case Command.SetMaintenance set -> NodeServiceCommands.setMaintenance(state, set);
            case Command.AssignGateways assign -> GatewayAssignments.assign(state, assign);
            case Command.AssignVips assign -> OwnershipCommands.assign(state, assign);
            case Command.OnWebhooks(var change) -> WebhookCommands.apply(state, change);
            case Command.SetNodeLinks set -> OwnershipCommands.setLinks(state, set);
            case Command.CommitGeneration commit ->
                Edits.afterGeneration(state, GenerationCommits.commit(state, commit));
            case Command.PromoteMember promote -> Primaries.promote(state, promote);
            case Command.ConfirmLeases confirm -> Primaries.confirmLeases(state, confirm);
            case Command.EndFormerLeases(long revision) -> FormerLeases.end(state, revision);
            case Command.Requested write -> IdempotentWrites.apply(state, write, checkpoint);
            case Command.OverrideGuards(String pool, var override) -> GenerationCommits.override(state, pool, override);
            case Command.Timed timed -> MemberTimerCommands.apply(state, timed);
            case Command.StepMemberRun step -> MemberRuns.apply(state, step);
            case Command.AdvanceClock(long millis) -> MemberTimerExpiry.advanceClock(state, millis);
        };
    }

    /** The level never falls, because the state may already use features of the current one. */
    private static ApplyResult raiseFeatureLevel(ClusterState state, int level) {
        return level < state.featureLevel()
                ? ApplyResults.rejected(
                        state,
                        Cause.STALE,
                        "feature_level",
                        "the cluster is at feature level %d and cannot go back to %d"
                                .formatted(state.featureLevel(), level))
                : new ApplyResult(
                        WebhookCommands.afterUpgrade(state, state.withFeatureLevel(level)),
                        new Outcome.Done(0, state.revision()));
    }
}
