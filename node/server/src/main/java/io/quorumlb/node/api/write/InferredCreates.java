package io.quorumlb.node.api.write;

import com.google.protobuf.Message;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CreateListener;
import io.quorumlb.consensus.machine.command.Command.CreateMember;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.manifest.ForwardingInference;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.manifest.SegmentInference;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.CreateListenerResponse;
import io.quorumlb.proto.v1.CreateMemberResponse;
import io.quorumlb.proto.v1.CreatePoolResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Infers segments and forwarding modes for the RPCs that create one object, by the rules of a manifest. A pool is
 * created before its members and listeners, so the first of those that rules out NAT switches the pool.
 */
public final class InferredCreates {
    private InferredCreates() {}

    /** Returns the command with its segment filled in. */
    public static CreateMember withSegment(CreateMember create, Model model) {
        try {
            Manifest member = new Manifest(List.of(), List.of(), List.of(create), List.of());
            return SegmentInference.complete(member, model, Optional.empty())
                    .members()
                    .getFirst();
        } catch (InvalidFieldException e) {
            throw ApiErrors.invalidInState("member.segment", String.valueOf(e.getMessage()));
        }
    }

    /** Plans the creation of a pool that specifies no mode; empty if it gets NAT. */
    public static Optional<WritePlan> pool(Pool pool, NodeState state) {
        ForwardingInference.Result result = infer(pool, List.of(), List.of(), state);
        return Optional.of(result)
                .filter(_ -> !result.warnings().isEmpty())
                .map(_ -> WritePlan.of(
                        LinkChecks.require(
                                state,
                                new Command.CreatePool(result.manifest().pools().getFirst())),
                        CreatePoolResponse.newBuilder()
                                .addAllWarnings(result.warnings())
                                .build()));
    }

    /** Plans the creation of a member together with the switch of its pool; empty if the pool keeps its mode. */
    public static Optional<WritePlan> member(CreateMember create, NodeState state) {
        return switchable(create.pool(), state)
                .flatMap(pool -> plan(
                        infer(pool, List.of(create), List.of(), state),
                        create,
                        state,
                        (after, warnings) -> CreateMemberResponse.newBuilder()
                                .setId(after.member(pool.id(), create.member().name())
                                        .orElseThrow()
                                        .id())
                                .addAllWarnings(warnings)
                                .build()));
    }

    /** Plans the creation of a listener together with the switch of its pool; empty if the pool keeps its mode. */
    public static Optional<WritePlan> listener(CreateListener create, NodeState state) {
        return switchable(create.pool(), state)
                .flatMap(pool -> plan(
                        infer(pool, List.of(), List.of(create), state),
                        create,
                        state,
                        (after, warnings) -> CreateListenerResponse.newBuilder()
                                .setId(after.listener(create.listener().name())
                                        .orElseThrow()
                                        .id())
                                .addAllWarnings(warnings)
                                .build()));
    }

    private static Optional<Pool> switchable(String name, NodeState state) {
        return state.cluster().model().pool(name).filter(pool -> pool.forwarding() == Forwarding.NAT);
    }

    private static ForwardingInference.Result infer(
            Pool pool, List<CreateMember> members, List<CreateListener> listeners, NodeState state) {
        return ForwardingInference.complete(
                new Manifest(List.of(), List.of(pool), members, listeners),
                List.of(pool.name()),
                state.cluster(),
                Optional.empty(),
                segment -> LinkCheck.isShared(state, segment));
    }

    /** A batch returns no ID, so the response takes it from a simulation and is valid only at this revision. */
    private static Optional<WritePlan> plan(
            ForwardingInference.Result inferred,
            Command.Edit create,
            NodeState state,
            BiFunction<Model, List<String>, Message> response) {
        if (inferred.warnings().isEmpty()) {
            return Optional.empty();
        }
        Pool pool = inferred.manifest().pools().getFirst();
        var batch = new Command.Batch(
                List.of(new Command.UpdatePool(pool.name(), PoolFields.FORWARDING.asIn(pool)), create));
        ApplyResult result = StateMachine.apply(state.cluster(), batch);
        if (result.outcome() instanceof Outcome.Rejected rejection) {
            throw ApiErrors.rejected(rejection);
        }
        Model after = result.state().model();
        LinkChecks.require(state, batch, after);
        return Optional.of(WritePlan.of(batch, response.apply(after, inferred.warnings()))
                .validAt(state.cluster().revision()));
    }
}
