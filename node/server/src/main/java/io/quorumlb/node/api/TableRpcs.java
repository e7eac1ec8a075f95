package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.api.call.ProbeSecrets;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.config.ConfigPlanner;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.pool.GenerationDiff;
import io.quorumlb.node.api.pool.GenerationWaitHandler;
import io.quorumlb.node.api.pool.GuardHandler;
import io.quorumlb.node.api.pool.GuardHoldsHandler;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.api.pool.PromotionHandler;
import io.quorumlb.node.api.pool.ServiceTargets;
import io.quorumlb.node.api.pool.UpgradeHandler;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.write.LinkChecks;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.SetHealthMonitorRequest;
import io.quorumlb.proto.v1.SetSlotFunctionRequest;
import io.quorumlb.service.MonitorSecrets;
import java.util.function.LongSupplier;

/** The RPCs for the slot tables, guards and health monitors of pools. */
record TableRpcs(
        RpcRegistry rpcs,
        StateWatch watch,
        ConfigPlanner configPlanner,
        RoleThreads computeThreads,
        LongSupplier nanoTime) {
    void register() {
        var waits = new GenerationWaitHandler(watch, nanoTime);
        var upgradeHandler = new UpgradeHandler(watch, computeThreads, nanoTime);
        rpcs.compute(
                ControlServiceGrpc.getGetPoolSlotsMethod(),
                request -> Listings.slots(watch.current(), Commands.requireName("pool", request.getPool())));
        rpcs.read(
                ControlServiceGrpc.getListGenerationsMethod(),
                request -> GuardHandler.generations(watch.current(), request, rpcs.now()));
        rpcs.unary(
                ControlServiceGrpc.getListGuardHoldsMethod(),
                new GuardHoldsHandler(watch, computeThreads, rpcs::now)::list);
        rpcs.compute(
                ControlServiceGrpc.getGetPoolPlanMethod(),
                request -> GuardHandler.plan(
                        watch.current(), Commands.requireName("pool", request.getPool()), rpcs.now()));
        rpcs.plan(
                ControlServiceGrpc.getSetPoolGuardsMethod(), (request, _) -> GuardHandler.set(request, rpcs.applied()));
        rpcs.plan(
                ControlServiceGrpc.getOverrideGuardsMethod(),
                (request, _) -> GuardHandler.override(request, rpcs.applied()));
        rpcs.plan(
                ControlServiceGrpc.getPromoteMemberMethod(),
                (request, _) -> PromotionHandler.plan(request, rpcs.applied(), rpcs.now()));
        rpcs.planOrDryRun(ControlServiceGrpc.getCompactPoolMethod(), (request, _) -> compact(request));
        rpcs.write(ControlServiceGrpc.getSetPoolMinEligibleMethod(), Commands::of);
        rpcs.write(ControlServiceGrpc.getSetSlotFunctionMethod(), this::slotFunction);
        rpcs.unary(ControlServiceGrpc.getWaitForGenerationMethod(), waits::respond);
        rpcs.compute(
                ControlServiceGrpc.getDiffGenerationsMethod(), request -> GenerationDiff.of(watch.current(), request));
        rpcs.planOrDryRun(ControlServiceGrpc.getRollbackPoolMethod(), configPlanner::rollback);
        rpcs.planOrDryRun(ControlServiceGrpc.getUpgradePoolMethod(), (request, _) -> upgradeHandler.plan(request));
        // Each pool has one monitor, so the two lists share their page tokens.
        rpcs.read(
                ControlServiceGrpc.getListHealthMonitorsMethod(),
                request -> Listings.monitors(watch.current(), ListQuery.of(ObjectKind.POOL, request)));
        rpcs.plan(ControlServiceGrpc.getSetHealthMonitorMethod(), (request, _) -> setMonitor(request));
    }

    private WritePlan setMonitor(SetHealthMonitorRequest given) throws InterruptedException {
        var targets = new ServiceTargets(watch.current().cluster().model());
        SetHealthMonitorRequest request = given.hasMonitor()
                ? given.toBuilder()
                        .setMonitor(targets.store(given.getPool(), given.getMonitor()))
                        .build()
                : given;
        if (!MonitorSecrets.hasMask(request.getMonitor())) {
            return WritePlan.of(LinkChecks.require(watch.current(), Commands.of(request)));
        }
        ClusterState cluster = rpcs.applied().cluster();
        var monitor = ProbeSecrets.resolveMasks("monitor", request.getMonitor(), request.getPool(), cluster.model());
        return WritePlan.of(LinkChecks.require(
                        watch.current(),
                        Commands.of(request.toBuilder().setMonitor(monitor).build())))
                .validAt(cluster.revision());
    }

    private WritePlan compact(CompactPoolRequest request) throws InterruptedException {
        NodeState state = rpcs.applied();
        Pool pool = Listings.pool(state, "pool", Commands.requireName("pool", request.getPool()));
        return WritePlan.of(
                Commands.of(request, pool.slots()),
                computeThreads.compute(() -> Listings.compaction(state, pool.name())));
    }

    private Command slotFunction(SetSlotFunctionRequest request) {
        Command.SetSlotFunction command = Commands.of(request);
        HashFingerprint.changeBlocker(watch.current(), command.function(), rpcs.now())
                .ifPresent(reason -> {
                    throw ApiErrors.rejected(new Outcome.Rejected(Outcome.Cause.LIMIT, "slot_function", reason));
                });
        return command;
    }
}
