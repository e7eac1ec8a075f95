package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.ApplyResult;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Origin;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.MemberFields;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Patch;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolFields;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.MemberCodec;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.PoolCodec;
import io.quorumlb.node.api.call.ProbeSecrets;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.RequestDefaults;
import io.quorumlb.node.api.request.UpdateMask;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.RevisionChanges;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.PoolChange;
import io.quorumlb.proto.v1.UpdateMemberRequest;
import io.quorumlb.proto.v1.UpdateMemberResponse;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdatePoolResponse;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Handles {@code UpdatePool} and {@code UpdateMember}. The masked values are merged into the object as this node has it, so the log
 * entry sets whole fields and is valid only while that object is unchanged.
 */
public final class UpdateHandler {
    private final StateWatch watch;
    private final RoleThreads threads;
    private final LongSupplier nanoTime;

    /** Creates the handler. Dry runs compute their tables on the given threads. */
    public UpdateHandler(StateWatch watch, RoleThreads threads, LongSupplier nanoTime) {
        this.watch = watch;
        this.threads = threads;
        this.nanoTime = nanoTime;
    }

    /** An update and its effect on this node's state. */
    private record Update(NodeState state, String pool, Command command, ClusterState after, List<String> warnings) {
        long revision() {
            return state.cluster().revision();
        }

        List<ObjectChange> changes() {
            return RevisionChanges.between(state.cluster().configuration(), after.configuration());
        }
    }

    /** Plans a pool update. */
    public WritePlan plan(UpdatePoolRequest request, Origin origin) {
        Update update = resolve(request, origin);
        return WritePlan.of(update.command(), poolResponse(update).build()).validAt(update.revision());
    }

    /** Plans a member update. */
    public WritePlan plan(UpdateMemberRequest request, Origin origin) {
        Update update = resolve(request, origin);
        return WritePlan.of(update.command(), memberResponse(update).build()).validAt(update.revision());
    }

    /** Predicts the response to a pool update. */
    public UpdatePoolResponse dryRun(UpdatePoolRequest request, Origin origin) throws InterruptedException {
        Update update = resolve(request, origin);
        return poolResponse(update)
                .setRevision(update.revision())
                .addAllPools(predictTables(update))
                .build();
    }

    /** Predicts the response to a member update. */
    public UpdateMemberResponse dryRun(UpdateMemberRequest request, Origin origin) throws InterruptedException {
        Update update = resolve(request, origin);
        return memberResponse(update)
                .setRevision(update.revision())
                .addAllPools(predictTables(update))
                .build();
    }

    private static UpdatePoolResponse.Builder poolResponse(Update update) {
        return UpdatePoolResponse.newBuilder().addAllChanges(update.changes()).addAllWarnings(update.warnings());
    }

    private static UpdateMemberResponse.Builder memberResponse(Update update) {
        return UpdateMemberResponse.newBuilder().addAllChanges(update.changes()).addAllWarnings(update.warnings());
    }

    private List<PoolChange> predictTables(Update update) throws InterruptedException {
        var now = new MonotonicTime(nanoTime.getAsLong());
        return threads.compute(
                () -> PoolChanges.all(new TreeSet<>(List.of(update.pool())), update.state(), update.after(), now));
    }

    private Update resolve(UpdatePoolRequest request, Origin origin) {
        var mask = new UpdateMask(request.getUpdateMask(), request.getPool(), PoolFields.ALL);
        NodeState state = watch.current();
        Pool pool = Listings.pool(
                state,
                "pool.name",
                Commands.requireName("pool.name", request.getPool().getName()));
        var merged = ModelCodec.toWire(pool).toBuilder();
        mask.mergeInto(merged);
        merged.setMonitor(RequestDefaults.fill(ProbeSecrets.resolveMasks(
                "pool.monitor",
                merged.getMonitor(),
                pool.name(),
                state.cluster().model())));
        var update = new Command.UpdatePool(
                pool.name(), Commands.validated("pool", () -> PoolCodec.patch(merged, mask.wholeFields())));
        return simulate(state, origin, pool.name(), update, update.split(), List.of());
    }

    private Update resolve(UpdateMemberRequest request, Origin origin) {
        var values = request.getMember();
        var mask = new UpdateMask(request.getUpdateMask(), values, MemberFields.ALL);
        if (mask.touches("weight") && !values.hasWeight()) {
            throw ApiErrors.invalid("member.weight", "member.weight is in update_mask but not set: 0..1000 expected");
        }
        if (mask.touches("admin")
                && values.getAdmin() != AdminState.ADMIN_STATE_ENABLED
                && values.getAdmin() != AdminState.ADMIN_STATE_DRAINED) {
            throw ApiErrors.invalid(
                    "member.admin",
                    "member.admin is %s: ADMIN_STATE_ENABLED or ADMIN_STATE_DRAINED expected"
                            .formatted(values.getAdmin()));
        }
        NodeState state = watch.current();
        Model model = state.cluster().model();
        Pool pool = Listings.pool(state, "member.pool", Commands.requireName("member.pool", values.getPool()));
        Member member = model.member(pool.id(), Commands.requireName("member.name", values.getName()))
                .orElseThrow(() -> ApiErrors.notFound(
                        "member.name",
                        "member '%s' in pool '%s' does not exist".formatted(values.getName(), pool.name())));
        var merged = ModelCodec.toWire(member, model).toBuilder();
        mask.mergeInto(merged);
        Patch<Member> patch = Commands.validated("member", () -> MemberCodec.patch(merged, mask.wholeFields()));
        var update = new Command.UpdateMember(pool.name(), member.name(), patch);
        return simulate(state, origin, pool.name(), update, update.split(), warnings(pool, member, patch));
    }

    private static List<String> warnings(Pool pool, Member member, Patch<Member> patch) {
        boolean zeroed = patch.get(MemberFields.CEILING)
                .or(() -> patch.get(MemberFields.WEIGHT))
                .filter(limit -> limit == 0)
                .isPresent();
        return zeroed && member.ceiling() > 0
                ? List.of(
                        "the effective weight of %s/%s falls to 0, so it gets no new connections; 'lbctl undo' reverts it"
                                .formatted(pool.name(), member.name()))
                : List.of();
    }

    /**
     * Chooses the command for an update and applies it to a copy of the state.
     *
     * @param parts the same change as single-field edits, which older feature levels can express
     */
    private static Update simulate(
            NodeState state,
            Origin origin,
            String pool,
            Command update,
            List<Command.Edit> parts,
            List<String> warnings) {
        ClusterState cluster = state.cluster();
        Command command = update;
        if (parts.size() == 1) {
            command = parts.getFirst();
        } else if (FeatureLevels.unmetLevel(update, cluster.featureLevel()).isPresent()
                // A batch cannot carry this precondition, so such a request has to wait for the upgrade.
                && origin.expectedObjectRevision().isEmpty()) {
            command = new Command.Batch(parts);
        }
        ApplyResult result = StateMachine.apply(cluster, new Command.Requested(origin, command));
        if (result.outcome() instanceof Outcome.Rejected rejected) {
            throw ApiErrors.rejected(rejected);
        }
        return new Update(state, pool, command, result.state(), warnings);
    }
}
