package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Done;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/** Applies an edit or a batch of edits atomically. */
public final class Edits {
    /** A checkpoint that never abandons the command. */
    public static final Runnable RUN_TO_COMPLETION = () -> {};

    private Edits() {}

    public static ApplyResult apply(ClusterState state, Command.Edit edit) {
        var transaction = new ConfigTransaction(state, RUN_TO_COMPLETION);
        transaction.setSubject(ObjectRef.of(edit));
        if (edit instanceof Command.DeleteListener(String name)) {
            PortPools.moveCheck(transaction, name);
        }
        return switch (dispatch(transaction, edit)) {
            case Rejected rejection -> new ApplyResult(state, rejection);
            case Done(int id, long _) -> commit(transaction, id, ValidationError::rejection);
        };
    }

    /** Adds the changes of the configuration that follow from a committed generation. */
    public static ApplyResult afterGeneration(ClusterState before, ApplyResult committed) {
        if (!(committed.outcome() instanceof Done(int pool, long _))) {
            return committed;
        }
        ClusterState next = PortPools.moveWaiting(committed.state(), pool, before.revision());
        return new ApplyResult(next, new Done(pool, next.revision()));
    }

    static ApplyResult apply(ClusterState state, Command.Batch batch) {
        return apply(state, batch, RUN_TO_COMPLETION);
    }

    public static ApplyResult apply(ClusterState state, Command.Batch batch, Runnable checkpoint) {
        Optional<Rejected> tooLarge = checkSize(batch);
        if (tooLarge.isPresent()) {
            return new ApplyResult(state, tooLarge.get());
        }
        var transaction = new ConfigTransaction(state, checkpoint);
        for (Command.Edit part : batch.parts()) {
            transaction.checkpoint();
            ObjectRef subject = ObjectRef.of(part);
            transaction.setSubject(subject);
            if (dispatch(transaction, part) instanceof Rejected rejection) {
                return new ApplyResult(state, subject.qualify(rejection));
            }
        }
        batch.overriddenPools()
                .forEach(name -> transaction.pool(name).ifPresent(pool -> overrideDisruptionGuard(transaction, pool)));
        return commit(transaction, 0, error -> error.subject().qualify(error.rejection()));
    }

    /** Keeps the overrides of other guards that the next generation has already. */
    private static void overrideDisruptionGuard(ConfigTransaction transaction, Pool pool) {
        SortedSet<Guard> guards = new TreeSet<>(transaction.before().overriddenGuards(pool));
        guards.add(Guard.DISRUPTION);
        transaction.put(pool.withOverride(
                Optional.of(new GuardOverride(guards, transaction.before().generationNumber(pool.id())))));
    }

    private static Optional<Rejected> checkSize(Command.Batch batch) {
        return batch.parts().size() > Command.Batch.PARTS_MAX
                ? Optional.of(Rejections.limit(
                        "parts",
                        "batch has %d changes, at most %d are allowed: split it into smaller batches"
                                .formatted(batch.parts().size(), Command.Batch.PARTS_MAX)))
                : Optional.empty();
    }

    /**
     * Validates and commits a transaction. A batch's rejection names the offending object; a single edit's caller
     * already knows it.
     */
    static ApplyResult commit(ConfigTransaction transaction, int id, Function<ValidationError, Rejected> toRejection) {
        ClusterState state = transaction.before();
        PortPools.synchronize(transaction);
        var linkedPools = new LinkedPools(transaction);
        Optional<ValidationError> invalidLink = linkedPools.validateLinks();
        if (invalidLink.isPresent()) {
            return new ApplyResult(state, toRejection.apply(invalidLink.get()));
        }
        Model next = linkedPools.synchronize();
        Optional<ValidationError> error =
                ConfigValidator.validate(transaction, next).map(it -> LinkedPools.withLinkContext(next, it));
        if (error.isPresent()) {
            return new ApplyResult(state, toRejection.apply(error.get()));
        }
        return transaction.ids().equals(state.lastIds()) && next.equals(state.model())
                ? new ApplyResult(state, new Done(id, state.revision()))
                : ApplyResults.created(state, next, transaction.ids(), id);
    }

    private static Outcome dispatch(ConfigTransaction transaction, Command.Edit edit) {
        Optional<Rejected> derived = PortPools.checkEdit(transaction, edit);
        if (derived.isPresent()) {
            return derived.get();
        }
        Optional<Outcome> outgoing = OutgoingEdits.apply(transaction, edit);
        if (outgoing.isPresent()) {
            return outgoing.get();
        }
        LinkedPools.recordEdit(transaction, edit);
        return switch (edit) {
            case Command.CreateSegment(var segment) -> SegmentEdits.create(transaction, segment);
            case Command.SetSegmentGateways(var segment) -> SegmentEdits.setNetworks(transaction, segment);
            case Command.DeleteSegment(String name) -> SegmentEdits.delete(transaction, name);
            case Command.CreatePool(var pool) -> PoolEdits.create(transaction, pool);
            case Command.UpdatePool(String pool, var patch) -> PoolEdits.update(transaction, pool, patch);
            case Command.PreparePoolUpgrade prepare -> PoolEdits.prepareUpgrade(transaction, prepare);
            case Command.CancelPoolUpgrade(String pool) -> PoolEdits.cancelUpgrade(transaction, pool);
            case Command.DeletePool(String name) -> PoolEdits.delete(transaction, name);
            case Command.CreateMember create -> MemberEdits.create(transaction, create);
            case Command.UpdateMember(String pool, String member, var patch) ->
                MemberEdits.update(transaction, pool, member, patch);
            case Command.DeleteMember delete -> MemberEdits.delete(transaction, delete);
            case Command.CreateListener(String pool, var listener) -> ListenerEdits.create(transaction, pool, listener);
            case Command.SetListener(String pool, var listener) -> ListenerEdits.set(transaction, pool, listener);
            case Command.SetWhenEmpty(String listener, var policy) ->
                ListenerEdits.setWhenEmpty(transaction, listener, policy);
            case Command.DeleteListener(String name) -> ListenerEdits.delete(transaction, name);
            case Command.SetLabels set -> LabelEdits.set(transaction, set);
            case Command.CreateLoadBalancer(var loadBalancer) -> LoadBalancerEdits.create(transaction, loadBalancer);
            case Command.SetLoadBalancer set -> LoadBalancerEdits.set(transaction, set);
            case Command.DeleteLoadBalancer(String name) -> LoadBalancerEdits.delete(transaction, name);
            case Command.CreatePrefixList(var list) -> transaction.prefixLists().create(list);
            case Command.UpdatePrefixList update -> transaction.prefixLists().update(update);
            case Command.DeletePrefixList(String name) ->
                transaction.prefixLists().delete(name);
        };
    }

    /**
     * Applies a patch and stores the result, or rejects the first invalid value.
     *
     * @param kind the prefix of the object's field paths
     */
    static <T extends ConfigObject> Outcome patch(String kind, T object, Patch<T> patch, Consumer<T> store) {
        T next = object;
        for (Patch.Assignment<T, ?> assignment : patch.assignments()) {
            try {
                next = assignment.applyTo(next);
            } catch (IllegalArgumentException e) {
                return Rejections.invalid(kind + "." + assignment.field(), String.valueOf(e.getMessage()));
            }
        }
        store.accept(next);
        return success(object.id());
    }

    /** Returns the success of one edit. Its revision is not known yet. */
    static Outcome success(int id) {
        return new Done(id, 0);
    }
}
