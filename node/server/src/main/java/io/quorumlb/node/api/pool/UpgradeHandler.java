package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.plan.UpgradePlan;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableError;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.leader.PoolUpgrades;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.UpgradeCodec;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.PoolUpgradePlan;
import io.quorumlb.proto.v1.UpgradePoolRequest;
import io.quorumlb.proto.v1.UpgradePoolResponse;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Handles UpgradePool: changes a pool's algorithm or slot count online, and predicts the effect. */
public final class UpgradeHandler {
    private final StateWatch watch;
    private final RoleThreads threads;
    private final LongSupplier nanoTime;

    public UpgradeHandler(StateWatch watch, RoleThreads threads, LongSupplier nanoTime) {
        this.watch = watch;
        this.threads = threads;
        this.nanoTime = nanoTime;
    }

    public WritePlan plan(UpgradePoolRequest request) throws InterruptedException {
        NodeState state = watch.current();
        Pool pool = Listings.pool(state, "pool", Commands.requireName("pool", request.getPool()));
        boolean hasTarget =
                request.getAlgorithm() != HashAlgorithm.HASH_ALGORITHM_UNSPECIFIED || request.getSlots() != 0;
        if (request.getCancel() && hasTarget) {
            throw ApiErrors.invalid("cancel", "cancel cannot be combined with algorithm or slots");
        }
        if (!hasTarget && !request.getCancel() && !request.getDryRun()) {
            throw ApiErrors.invalid(
                    "slots", "algorithm or slots is required to upgrade pool '%s'".formatted(pool.name()));
        }
        Command command =
                request.getCancel() ? new Command.CancelPoolUpgrade(pool.name()) : prepareCommand(request, pool);
        Optional<PoolUpgradePlan> plan = threads.compute(() -> plan(state, pool, command, hasTarget));
        var response =
                UpgradePoolResponse.newBuilder().setRevision(state.cluster().revision());
        plan.ifPresent(response::setPlan);

        return WritePlan.of(command, response.build());
    }

    /** Unset fields keep the values of the pending upgrade, or else the pool's. */
    private static Command.PreparePoolUpgrade prepareCommand(UpgradePoolRequest request, Pool pool) {
        HashAlgoVersion algorithm = request.getAlgorithm() == HashAlgorithm.HASH_ALGORITHM_UNSPECIFIED
                ? pool.upgrade().map(PoolUpgrade::algorithm).orElse(pool.algorithm())
                : Commands.validated(
                        "algorithm", () -> WireEnums.HASH_ALGORITHM.fromWire("algorithm", request.getAlgorithm()));
        int slots = request.getSlots() == 0
                ? pool.upgrade().map(PoolUpgrade::slots).orElse(pool.slots())
                : request.getSlots();
        if (!SlotTable.allowsSlots(slots)) {
            boolean between = slots > SlotTable.SLOTS_MIN && slots < SlotTable.SLOTS_MAX;
            int below = Integer.highestOneBit(slots);
            throw ApiErrors.invalid(
                    "slots",
                    new TableError.SlotsNotAllowed(slots).message()
                            + (between ? ", for example %d or %d".formatted(below, 2 * below) : ""));
        }
        return new Command.PreparePoolUpgrade(pool.name(), algorithm, slots);
    }

    /** Returns the plan of the requested or pending upgrade; empty if the table stays as it is. */
    private Optional<PoolUpgradePlan> plan(NodeState state, Pool pool, Command command, boolean hasTarget) {
        ClusterState next = state.cluster();
        if (hasTarget) {
            ApplyResult applied = StateMachine.apply(state.cluster(), command);
            if (applied.outcome() instanceof Outcome.Rejected rejection) {
                throw ApiErrors.rejected(rejection);
            }
            next = applied.state();
        }
        ClusterState after = next;
        return after.model()
                .pool(pool.name())
                .flatMap(Pool::upgrade)
                .flatMap(upgrade -> plan(state.cluster(), pool, upgrade))
                .map(plan -> UpgradeCodec.toWire(
                        plan,
                        after.model(),
                        pool,
                        PoolUpgrades.nodes(state, pool, new MonotonicTime(nanoTime.getAsLong()))));
    }

    private static Optional<UpgradePlan> plan(ClusterState cluster, Pool pool, PoolUpgrade upgrade) {
        return cluster.generation(pool.id())
                .map(current -> UpgradePlan.of(cluster, current, upgrade.algorithm(), upgrade.slots()));
    }

    /** Returns true if the pool has this algorithm and slot count, or a pending upgrade to them. */
    public static boolean isDesired(Pool pool, HashAlgoVersion algorithm, int slots) {
        return pool.upgrade().map(PoolUpgrade::algorithm).orElse(pool.algorithm()) == algorithm
                && pool.upgrade().map(PoolUpgrade::slots).orElse(pool.slots()) == slots;
    }
}
