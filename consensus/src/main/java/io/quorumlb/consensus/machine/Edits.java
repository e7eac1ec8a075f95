package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.Outcome.Done;
import io.quorumlb.consensus.machine.Outcome.Rejected;
import io.quorumlb.consensus.model.Model;
import java.util.Optional;
import java.util.function.Function;

/** Applies an edit or a batch of edits atomically. */
final class Edits {
    private Edits() {}

    static ApplyResult apply(ClusterState state, Command.Edit edit) {
        var transaction = new ConfigTransaction(state, StateMachine.RUN_TO_COMPLETION);
        transaction.setSubject(ObjectRef.of(edit));
        return switch (dispatch(transaction, edit)) {
            case Rejected rejection -> new ApplyResult(state, rejection);
            case Done(int id, long _) -> commit(transaction, id, ValidationError::rejection);
        };
    }

    static ApplyResult apply(ClusterState state, Command.Batch batch) {
        return apply(state, batch, StateMachine.RUN_TO_COMPLETION);
    }

    static ApplyResult apply(ClusterState state, Command.Batch batch, Runnable checkpoint) {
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
        return commit(transaction, 0, error -> error.subject().qualify(error.rejection()));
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
    private static ApplyResult commit(
            ConfigTransaction transaction, int id, Function<ValidationError, Rejected> toRejection) {
        ClusterState state = transaction.before();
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
        LinkedPools.recordEdit(transaction, edit);
        return switch (edit) {
            case Command.CreateSegment(var segment) -> SegmentEdits.create(transaction, segment);
            case Command.SetSegmentGateways(var segment) -> SegmentEdits.setNetworks(transaction, segment);
            case Command.DeleteSegment(String name) -> SegmentEdits.delete(transaction, name);
            case Command.CreatePool(var pool) -> PoolEdits.create(transaction, pool);
            case Command.SetPoolMonitor(String pool, var monitor) -> PoolEdits.setMonitor(transaction, pool, monitor);
            case Command.SetPoolGuards(String pool, var guards) -> PoolEdits.setGuards(transaction, pool, guards);
            case Command.SetMinEligible(String pool, int minEligible) ->
                PoolEdits.setMinEligible(transaction, pool, minEligible);
            case Command.SetPoolFollow(String pool, var follow) -> PoolEdits.setFollow(transaction, pool, follow);
            case Command.PreparePoolUpgrade prepare -> PoolEdits.prepareUpgrade(transaction, prepare);
            case Command.CancelPoolUpgrade(String pool) -> PoolEdits.cancelUpgrade(transaction, pool);
            case Command.DeletePool(String name) -> PoolEdits.delete(transaction, name);
            case Command.CreateMember create -> MemberEdits.create(transaction, create);
            case Command.SetMemberAdmin(String pool, String member, var admin) ->
                MemberEdits.setAdmin(transaction, pool, member, admin);
            case Command.SetMemberWeight(String pool, String member, int weight) ->
                MemberEdits.setWeight(transaction, pool, member, weight);
            case Command.SetMemberCeiling(String pool, String member, int ceiling) ->
                MemberEdits.setCeiling(transaction, pool, member, ceiling);
            case Command.SetMemberMac(String pool, String member, var mac) ->
                MemberEdits.setMac(transaction, pool, member, mac);
            case Command.DeleteMember(String pool, String member) -> MemberEdits.delete(transaction, pool, member);
            case Command.CreateListener(String pool, var listener) -> ListenerEdits.create(transaction, pool, listener);
            case Command.SetListener(String pool, var listener) -> ListenerEdits.set(transaction, pool, listener);
            case Command.SetWhenEmpty(String listener, var policy) ->
                ListenerEdits.setWhenEmpty(transaction, listener, policy);
            case Command.DeleteListener(String name) -> ListenerEdits.delete(transaction, name);
            case Command.SetLabels set -> LabelEdits.set(transaction, set);
            case Command.CreateLoadBalancer(var loadBalancer) -> LoadBalancerEdits.create(transaction, loadBalancer);
            case Command.SetLoadBalancer set -> LoadBalancerEdits.set(transaction, set);
            case Command.DeleteLoadBalancer(String name) -> LoadBalancerEdits.delete(transaction, name);
        };
    }

    /** Returns the success of one edit. Its revision is not known yet. */
    static Outcome success(int id) {
        return new Done(id, 0);
    }
}
