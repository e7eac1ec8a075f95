package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolSettings;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.pool.GenerationDiff;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.api.pool.PoolChanges;
import io.quorumlb.node.api.pool.UpgradeHandler;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.proto.v1.MemberRollback;
import io.quorumlb.proto.v1.RollbackPoolRequest;
import io.quorumlb.proto.v1.RollbackPoolResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Plans RollbackPool: restores the member settings of an earlier generation. */
final class RollbackHandler {
    private RollbackHandler() {}

    static WritePlan plan(RollbackPoolRequest request, PlanContext context) {
        ClusterState cluster = context.cluster();
        Pool pool = Listings.pool(context.state(), "pool", Commands.requireName("pool", request.getPool()));
        if (request.getGeneration() == 0) {
            throw ApiErrors.invalid("generation", "generation is required: give the number of a retained generation");
        }
        PoolGeneration target = GenerationDiff.generation(
                cluster.history().getOrDefault(pool.id(), List.of()), pool, "generation", request.getGeneration());
        requirePossible(cluster, pool, target);
        List<MemberRollback> members = new ArrayList<>();
        List<Command.Edit> edits = new ArrayList<>();
        cluster.model().presentMembersOf(pool.id()).stream()
                .filter(member -> member.discovery().isEmpty())
                .forEach(member -> addEdits(pool, member, target, members, edits));
        if (!UpgradeHandler.isDesired(pool, target.algorithm(), target.slots())) {
            edits.add(new Command.PreparePoolUpgrade(pool.name(), target.algorithm(), target.slots()));
        }
        ConfigChange change = GuardOverrides.simulate(
                context, new Command.Batch(edits), List.of(pool.name()), GuardOverrides.Scope.RETURNING);
        var response = RollbackPoolResponse.newBuilder().addAllMembers(members).addAllWarnings(change.warnings());
        change.after()
                .model()
                .pool(pool.name())
                .map(ModelCodec::toWire)
                .filter(io.quorumlb.proto.v1.Pool::hasUpgrade)
                .ifPresent(next -> response.setUpgrade(next.getUpgrade()));

        if (context.dryRun()) {
            response.setChange(new PoolChanges(context.state(), change.after(), context.now()).of(pool.name()));
        }
        return change.plan(response);
    }

    private static void requirePossible(ClusterState cluster, Pool pool, PoolGeneration target) {
        SortedMap<Integer, PoolSettings.MemberSettings> previous =
                target.settings().members();
        if (previous.isEmpty()) {
            throw rejected(
                    "the configuration of generation %d of pool '%s' was not retained, or the pool had no members"
                            .formatted(target.number(), pool.name()));
        }
        List<String> deleted = previous.entrySet().stream()
                .filter(entry -> entry.getValue().admin() != AdminState.RETIRED)
                .filter(entry -> cluster.model()
                        .members()
                        .find(entry.getKey())
                        .filter(member -> !member.retired())
                        .isEmpty())
                .map(entry -> describeMember(cluster, target, entry.getKey()))
                .toList();
        if (!deleted.isEmpty()) {
            throw rejected(
                    "members of generation %d of pool '%s' have been deleted since: %s; choose a later generation"
                            .formatted(target.number(), pool.name(), String.join(", ", deleted)));
        }
    }

    private static String describeMember(ClusterState cluster, PoolGeneration target, int id) {
        String address =
                target.member(id).map(member -> member.key().toString()).orElse("id " + id);
        return cluster.model()
                .members()
                .find(id)
                .map(member -> "%s (%s)".formatted(member.name(), address))
                .orElse(address);
    }

    private static io.grpc.StatusRuntimeException rejected(String message) {
        return ApiErrors.rejected(new Outcome.Rejected(Cause.LIMIT, "generation", message));
    }

    private static void addEdits(
            Pool pool, Member now, PoolGeneration target, List<MemberRollback> members, List<Command.Edit> edits) {
        Optional<PoolSettings.MemberSettings> recorded =
                Optional.ofNullable(target.settings().members().get(now.id()));
        PoolSettings.MemberSettings previous =
                recorded.orElse(new PoolSettings.MemberSettings(now.weight(), AdminState.DRAINED, now.ceiling()));
        if (previous.equals(new PoolSettings.MemberSettings(now.weight(), now.admin(), now.ceiling()))) {
            return;
        }
        if (previous.weight() != now.weight()) {
            edits.add(Command.setMemberWeight(pool.name(), now.name(), previous.weight()));
        }
        if (previous.admin() != now.admin()) {
            edits.add(Command.setMemberAdmin(pool.name(), now.name(), previous.admin()));
        }
        int ceiling = previous.weight() == now.weight() ? now.ceiling() : previous.weight();
        if (previous.ceiling() != ceiling) {
            edits.add(Command.setMemberCeiling(pool.name(), now.name(), previous.ceiling()));
        }
        members.add(MemberRollback.newBuilder()
                .setMember(now.name())
                .setWeightBefore(now.weight())
                .setWeightAfter(previous.weight())
                .setAdminBefore(WireEnums.ADMIN_STATE.toWire(now.admin()))
                .setAdminAfter(WireEnums.ADMIN_STATE.toWire(previous.admin()))
                .setCeilingBefore(now.ceiling())
                .setCeilingAfter(previous.ceiling())
                .setCreatedSince(recorded.isEmpty())
                .build());
    }
}
