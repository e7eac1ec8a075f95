package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.wire.GuardCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.maglev.Movement;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.leader.PoolPlans;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.wire.PlannedSlots;
import io.quorumlb.node.wire.ReportCodec;
import io.quorumlb.proto.v1.Generation;
import io.quorumlb.proto.v1.GenerationEvidence;
import io.quorumlb.proto.v1.GetPoolPlanResponse;
import io.quorumlb.proto.v1.ListGenerationsRequest;
import io.quorumlb.proto.v1.ListGenerationsResponse;
import io.quorumlb.proto.v1.OverrideGuardsRequest;
import io.quorumlb.proto.v1.OverrideGuardsResponse;
import io.quorumlb.proto.v1.PlannedGeneration;
import io.quorumlb.proto.v1.SetPoolGuardsRequest;
import io.quorumlb.proto.v1.SetPoolGuardsResponse;
import java.util.List;

/** Handles the RPCs for a pool's generation history, plan and guards. */
public final class GuardHandler {
    private GuardHandler() {}

    public static ListGenerationsResponse generations(
            NodeState state, ListGenerationsRequest request, MonotonicTime now) {
        long limit = Integer.toUnsignedLong(request.getLimit());
        if (limit > ClusterState.HISTORY_MAX) {
            throw ApiErrors.outOfRange(
                    "limit", Long.toString(limit), "1.." + ClusterState.HISTORY_MAX, " (0 means all)");
        }
        Pool pool = Listings.pool(state, "pool", Commands.requireName("pool", request.getPool()));
        List<PoolGeneration> history = state.cluster().history().getOrDefault(pool.id(), List.of());
        var response = ListGenerationsResponse.newBuilder();
        history.reversed().stream()
                .limit(limit == 0 ? ClusterState.HISTORY_MAX : limit)
                .forEach(generation -> response.addGenerations(toWire(state, generation, now)));
        return response.build();
    }

    private static Generation toWire(NodeState state, PoolGeneration generation, MonotonicTime now) {
        var message = Generation.newBuilder()
                .setNumber(generation.number())
                .setRevision(generation.revision())
                .setCause(WireEnums.GENERATION_CAUSE.toWire(generation.cause()))
                .setReason(generation.reason())
                .setExpectedDigest(generation.expected().hex())
                .setEligible(generation.eligible().size())
                .setMembers(generation.memberCount());
        if (generation.committedMillis() > 0) {
            message.setAppliedMillis(generation.committedMillis());
        } else {
            state.appliedAgo(generation.poolId(), generation.number(), now)
                    .ifPresent(ago -> message.setAppliedMillis(System.currentTimeMillis() - ago.toMillis()));
        }
        generation
                .evidence()
                .forEach(evidence -> message.addEvidence(GenerationEvidence.newBuilder()
                        .setMember(memberName(state.cluster().model(), evidence.memberId()))
                        .setEvidence(GuardCodec.toWire(evidence))));
        return message.build();
    }

    private static String memberName(Model model, int memberId) {
        return model.members().find(memberId).map(Member::name).orElseGet(() -> Integer.toString(memberId));
    }

    /** Returns the plan that this node would make for the pool as leader, with and without guards. */
    public static GetPoolPlanResponse plan(NodeState state, String name, MonotonicTime now) {
        Pool pool = Listings.pool(state, "pool", name);
        Plan plan = PoolPlans.plan(state, pool, now);
        var response = GetPoolPlanResponse.newBuilder()
                .setForwarding(WireEnums.FORWARDING.toWire(pool.forwarding()))
                .setGeneration(state.cluster().generationNumber(pool.id()))
                .addAllHolds(plan.holds().stream().map(ReportCodec::toWire).toList())
                .setAnsweredBy(state.settings().self().value());
        if (plan instanceof Plan.Commit commit) {
            response.setNext(toWire(commit));
        }
        Plan unguarded = PoolPlans.unguarded(state, pool, now);
        if (unguarded instanceof Plan.Commit commit) {
            response.setUnguarded(toWire(commit));
        }
        ClusterState cluster = state.cluster();
        return response.addAllMembers(PlannedSlots.of(
                        cluster.generation(pool.id()), cluster, unguarded, id -> memberName(cluster.model(), id)))
                .addAllListeners(PlannedSlots.listeners(cluster.model(), pool.id()))
                .build();
    }

    static PlannedGeneration toWire(Plan.Commit commit) {
        int unowned = commit.movement().transfers().stream()
                .filter(transfer -> transfer.from() == SlotTable.NO_OWNER)
                .mapToInt(Movement.Transfer::slots)
                .sum();
        return PlannedGeneration.newBuilder()
                .setNumber(commit.command().number())
                .setCause(WireEnums.GENERATION_CAUSE.toWire(commit.command().cause()))
                .setReason(commit.command().reason())
                .setExpectedDigest(commit.command().expected().hex())
                .setMoved(commit.movement().moved())
                .setCollateral(commit.movement().collateral())
                .setUnowned(unowned)
                .setConnectionsStay(commit.command().handoverFrom() > 0
                        || (unowned > 0 && unowned == commit.movement().moved()))
                .build();
    }

    public static WritePlan set(SetPoolGuardsRequest request, NodeState state) {
        Pool pool = Listings.pool(state, "pool", Commands.requireName("pool", request.getPool()));
        Command.UpdatePool command = Commands.of(request, pool.guards());
        return WritePlan.of(
                command,
                SetPoolGuardsResponse.newBuilder()
                        .setGuards(
                                GuardCodec.toWire(command.patch().applyTo(pool).guards()))
                        .build());
    }

    public static WritePlan override(OverrideGuardsRequest request, NodeState state) {
        Pool pool = Listings.pool(state, "pool", Commands.requireName("pool", request.getPool()));
        Command.OverrideGuards command = Commands.of(request, state.cluster().generationNumber(pool.id()));
        return WritePlan.of(
                command,
                OverrideGuardsResponse.newBuilder()
                        .setOverride(GuardCodec.toWire(command.override()))
                        .build());
    }
}
