package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.Applied;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Origin;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolSettings;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.MemberRollback;
import io.quorumlb.proto.v1.RollbackPoolRequest;
import io.quorumlb.proto.v1.RollbackPoolResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;

/**
 * Handles RollbackPool: restores the member settings of an earlier generation as one revision. As with Apply, the
 * proposal is conditional on the revision that it was planned from.
 */
final class RollingBack {
    private final StateWatch watch;
    private final RoleThreads tables;
    private final LongSupplier nanoTime;

    RollingBack(StateWatch watch, RoleThreads tables, LongSupplier nanoTime) {
        this.tables = tables;
        this.watch = watch;
        this.nanoTime = nanoTime;
    }

    private record Found(Command command, RollbackPoolResponse response) {}

    RollbackPoolResponse dryRun(RollbackPoolRequest request, Origin origin) throws InterruptedException {
        return find(request, origin).response();
    }

    WritePlan plan(RollbackPoolRequest request, Origin origin) throws InterruptedException {
        Found found = find(request, origin);
        return WritePlan.of(found.command(), found.response())
                .validAt(found.response().getRevision());
    }

    private Found find(RollbackPoolRequest request, Origin origin) throws InterruptedException {
        NodeState state = watch.current();
        ClusterState cluster = state.cluster();
        Pool pool = Listings.pool(state, "pool", Commands.named("pool", request.getPool()));
        if (request.getGeneration() == 0) {
            throw Refusals.invalid("generation", "generation is required: give the number of a retained generation");
        }
        PoolGeneration target = GenerationDiff.generation(
                cluster.history().getOrDefault(pool.id(), List.of()), pool, "generation", request.getGeneration());
        requirePossible(cluster, pool, target);
        List<MemberRollback> members = new ArrayList<>();
        List<Command.Edit> edits = new ArrayList<>();
        cluster.model().presentMembersOf(pool.id()).forEach(member -> edit(pool, member, target, members, edits));
        if (!Upgrading.isWanted(pool, target.algorithm(), target.slots())) {
            edits.add(new Command.PreparePoolUpgrade(pool.name(), target.algorithm(), target.slots()));
        }
        var write = new Command.Requested(
                origin.expecting(origin.expectedRevision().orElse(cluster.revision())), new Command.Batch(edits));
        Applied applied = StateMachine.apply(cluster, write);
        if (applied.outcome() instanceof Outcome.Refused refused) {
            throw Refusals.refused(refused);
        }
        var response = RollbackPoolResponse.newBuilder().addAllMembers(members).setRevision(cluster.revision());
        applied.state()
                .model()
                .pool(pool.name())
                .map(ModelCodec::toWire)
                .filter(io.quorumlb.proto.v1.Pool::hasUpgrade)
                .ifPresent(next -> response.setUpgrade(next.getUpgrade()));
        for (String reason : tables.compute(() -> Upgrading.breaking(cluster, applied.state()))) {
            throw impossible(reason);
        }
        if (request.getDryRun()) {
            var foreseen = new PoolChanges(state, applied.state(), new MonotonicTime(nanoTime.getAsLong()));
            response.setChange(tables.compute(() -> foreseen.of(pool.name())));
        }
        return new Found(write.command(), response.build());
    }

    private static void requirePossible(ClusterState cluster, Pool pool, PoolGeneration target) {
        SortedMap<Integer, PoolSettings.OfMember> then = target.settings().members();
        if (then.isEmpty()) {
            throw impossible(
                    "the configuration of generation %d of pool '%s' was not retained, or the pool had no members"
                            .formatted(target.number(), pool.name()));
        }
        List<String> gone = then.entrySet().stream()
                .filter(entry -> entry.getValue().admin() != AdminState.RETIRED)
                .filter(entry -> cluster.model()
                        .members()
                        .find(entry.getKey())
                        .filter(member -> !member.retired())
                        .isEmpty())
                .map(entry -> name(cluster, target, entry.getKey()))
                .toList();
        if (!gone.isEmpty()) {
            throw impossible(
                    "members of generation %d of pool '%s' have been deleted since: %s; choose a later generation"
                            .formatted(target.number(), pool.name(), String.join(", ", gone)));
        }
    }

    private static String name(ClusterState cluster, PoolGeneration target, int id) {
        String address =
                target.member(id).map(member -> member.key().toString()).orElse("id " + id);
        return cluster.model()
                .members()
                .find(id)
                .map(member -> "%s (%s)".formatted(member.name(), address))
                .orElse(address);
    }

    private static io.grpc.StatusRuntimeException impossible(String message) {
        return Refusals.refused(new Outcome.Refused(Cause.LIMIT, "generation", message));
    }

    private static void edit(
            Pool pool, Member now, PoolGeneration target, List<MemberRollback> members, List<Command.Edit> edits) {
        Optional<PoolSettings.OfMember> known =
                Optional.ofNullable(target.settings().members().get(now.id()));
        PoolSettings.OfMember then =
                known.orElse(new PoolSettings.OfMember(now.weight(), AdminState.DRAINED, now.ceiling()));
        if (then.equals(new PoolSettings.OfMember(now.weight(), now.admin(), now.ceiling()))) {
            return;
        }
        if (then.weight() != now.weight()) {
            edits.add(new Command.SetMemberWeight(pool.name(), now.name(), then.weight()));
        }
        if (then.admin() != now.admin()) {
            edits.add(new Command.SetMemberAdmin(pool.name(), now.name(), then.admin()));
        }
        int ceiling = then.weight() == now.weight() ? now.ceiling() : then.weight();
        if (then.ceiling() != ceiling) {
            edits.add(new Command.SetMemberCeiling(pool.name(), now.name(), then.ceiling()));
        }
        members.add(MemberRollback.newBuilder()
                .setMember(now.name())
                .setWeightBefore(now.weight())
                .setWeightAfter(then.weight())
                .setAdminBefore(WireEnums.ADMIN_STATE.toWire(now.admin()))
                .setAdminAfter(WireEnums.ADMIN_STATE.toWire(then.admin()))
                .setCeilingBefore(now.ceiling())
                .setCeilingAfter(then.ceiling())
                .setCreatedSince(known.isEmpty())
                .build());
    }
}
