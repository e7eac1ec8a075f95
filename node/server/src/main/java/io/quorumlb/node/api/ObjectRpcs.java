package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.node.api.call.ProbeSecrets;
import io.quorumlb.node.api.config.ConfigPlanner;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.api.pool.ServiceTargets;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.LoadBalancerCommands;
import io.quorumlb.node.api.write.InferredCreates;
import io.quorumlb.node.api.write.LinkChecks;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.Forwarding;
import java.util.Optional;

/** The RPCs for segments, pools, listeners and load balancers. */
record ObjectRpcs(RpcRegistry rpcs, StateWatch watch, ConfigPlanner configPlanner) {
    void register() {
        rpcs.write(
                ControlServiceGrpc.getCreateSegmentMethod(),
                request -> LinkChecks.require(watch.current(), Commands.of(request)));
        rpcs.read(
                ControlServiceGrpc.getListSegmentsMethod(),
                request -> Listings.segments(watch.current(), ListQuery.of(ObjectKind.SEGMENT, request)));
        rpcs.write(ControlServiceGrpc.getDeleteSegmentMethod(), Commands::of);
        rpcs.plan(ControlServiceGrpc.getCreatePoolMethod(), (request, _) -> createPool(request));
        rpcs.read(ControlServiceGrpc.getListPoolsMethod(), request -> Listings.pools(watch.current(), request));
        rpcs.planOrDryRun(ControlServiceGrpc.getUpdatePoolMethod(), configPlanner::updatePool);
        rpcs.write(ControlServiceGrpc.getDeletePoolMethod(), Commands::of);
        rpcs.plan(ControlServiceGrpc.getCreateListenerMethod(), (request, _) -> createListener(request));
        rpcs.read(
                ControlServiceGrpc.getListListenersMethod(),
                request -> Listings.listeners(watch.current(), ListQuery.of(ObjectKind.LISTENER, request)));
        rpcs.write(
                ControlServiceGrpc.getSetListenerWhenEmptyMethod(),
                request -> LinkChecks.require(watch.current(), Commands.of(request)));
        rpcs.write(ControlServiceGrpc.getDeleteListenerMethod(), Commands::of);
        rpcs.planOrDryRun(ControlServiceGrpc.getDeleteCascadeMethod(), configPlanner::deleteCascade);
        rpcs.write(ControlServiceGrpc.getSetLabelsMethod(), Commands::of);
        rpcs.write(
                ControlServiceGrpc.getCreateLoadBalancerMethod(),
                request -> LoadBalancerCommands.create(request, rpcs.applied()));
        rpcs.read(
                ControlServiceGrpc.getListLoadBalancersMethod(),
                request -> Listings.loadBalancers(watch.current(), ListQuery.of(ObjectKind.LOAD_BALANCER, request)));
        rpcs.write(ControlServiceGrpc.getSetLoadBalancerMethod(), LoadBalancerCommands::set);
        rpcs.write(
                ControlServiceGrpc.getDeleteLoadBalancerMethod(),
                request -> new Command.DeleteLoadBalancer(Commands.requireName("name", request.getName())));
        new PrefixListRpcs(rpcs, watch).register();
    }

    private WritePlan createListener(CreateListenerRequest request) throws InterruptedException {
        NodeState state = rpcs.applied();
        Command.CreateListener command = new ServiceTargets(state.cluster().model()).store(Commands.of(request, state));
        return InferredCreates.listener(command, state)
                .orElseGet(() -> WritePlan.of(LinkChecks.require(state, command)));
    }

    private WritePlan createPool(CreatePoolRequest request) throws InterruptedException {
        // A new pool has no stored secrets for masks to refer to.
        var _ = ProbeSecrets.resolveMasks(
                "pool.monitor",
                request.getPool().getMonitor(),
                request.getPool().getName(),
                ClusterState.empty().model());
        Command.CreatePool command = Commands.of(request, watch.current().cluster());
        if (command.pool().follow().isEmpty()
                && command.pool().dns().isEmpty()
                && !command.pool().singlePrimary()
                && !command.pool().logConnections()) {
            return WritePlan.of(command);
        }
        NodeState state = rpcs.applied();
        return Optional.of(command.pool())
                .filter(_ -> request.getPool().getForwarding() == Forwarding.FORWARDING_UNSPECIFIED)
                .flatMap(pool -> InferredCreates.pool(pool, state))
                .orElseGet(() -> WritePlan.of(LinkChecks.require(state, command)));
    }
}
