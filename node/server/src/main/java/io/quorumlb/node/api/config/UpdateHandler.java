package io.quorumlb.node.api.config;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.MemberCodec;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.PoolCodec;
import io.quorumlb.node.api.call.ProbeSecrets;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.error.StateRejection;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.api.pool.ServiceTargets;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.RequestDefaults;
import io.quorumlb.node.api.request.UpdateMask;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.UpdateMemberRequest;
import io.quorumlb.proto.v1.UpdateMemberResponse;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdatePoolResponse;
import java.util.List;
import java.util.function.Supplier;

/**
 * Plans UpdatePool and UpdateMember. The masked values are merged into the object as this node has it, so the log
 * entry sets whole fields and is valid only while that object is unchanged.
 */
final class UpdateHandler {
    private UpdateHandler() {}

    static WritePlan plan(UpdatePoolRequest request, PlanContext context) {
        var mask = new UpdateMask(request.getUpdateMask(), request.getPool(), PoolFields.ALL);
        NodeState state = context.state();
        Pool pool = Listings.pool(
                state,
                "pool.name",
                Commands.requireName("pool.name", request.getPool().getName()));
        var merged = ModelCodec.toWire(pool).toBuilder();
        mask.mergeInto(merged);
        Model model = state.cluster().model();
        var monitor = RequestDefaults.fill(
                ProbeSecrets.resolveMasks("pool.monitor", merged.getMonitor(), pool.name(), model));
        merged.setMonitor(new ServiceTargets(model).store(pool.name(), monitor));
        var update = new Command.UpdatePool(
                pool.name(), validatedMerge("pool", () -> PoolCodec.patch(merged, mask.wholeFields())));
        ConfigChange change = context.simulate(update);
        List<ObjectChange> objects = change.objects();
        return change.plan(UpdatePoolResponse.newBuilder()
                        .addAllChanges(objects)
                        .addAllPools(change.pools(objects))
                        .addAllWarnings(change.warnings()))
                .validWhileUnchanged(pool);
    }

    static WritePlan plan(UpdateMemberRequest request, PlanContext context) {
        var values = request.getMember();
        var mask = new UpdateMask(request.getUpdateMask(), values, MemberFields.ALL);
        if (mask.touches("weight") && !values.hasWeight()) {
            throw ApiErrors.invalid(
                    "member.weight", "member.weight is in update_mask but not set: give a weight in 0..1000");
        }
        if (mask.touches("admin")
                && values.getAdmin() != AdminState.ADMIN_STATE_ENABLED
                && values.getAdmin() != AdminState.ADMIN_STATE_DRAINED) {
            throw ApiErrors.invalid(
                    "member.admin",
                    "member.admin is %s: use ADMIN_STATE_ENABLED or ADMIN_STATE_DRAINED".formatted(values.getAdmin()));
        }
        NodeState state = context.state();
        Model model = state.cluster().model();
        Pool pool = Listings.pool(state, "member.pool", Commands.requireName("member.pool", values.getPool()));
        Member member = model.member(pool.id(), Commands.requireName("member.name", values.getName()))
                .orElseThrow(() -> ApiErrors.notFound("member.name", ObjectRef.member(pool.name(), values.getName())));
        var merged = ModelCodec.toWire(member, model).toBuilder();
        mask.mergeInto(merged);
        Patch<Member> patch = validatedMerge("member", () -> MemberCodec.patch(merged, mask.wholeFields()));
        var update = new Command.UpdateMember(pool.name(), member.name(), patch);
        ConfigChange change = context.simulate(update);
        List<ObjectChange> objects = change.objects();
        return change.plan(UpdateMemberResponse.newBuilder()
                        .addAllChanges(objects)
                        .addAllPools(change.pools(objects))
                        .addAllWarnings(change.warnings()))
                .validWhileUnchanged(member);
    }

    /** Validates a merged object, whose other fields may have changed since this node's state. */
    private static <T> T validatedMerge(String field, Supplier<T> conversion) {
        try {
            return Commands.validated(field, conversion);
        } catch (StatusRuntimeException rejection) {
            throw new StateRejection(rejection);
        }
    }
}
