package io.quorumlb.node.api;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.AuditChange;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.access.JoinOffers;
import io.quorumlb.node.access.RoleWarnings;
import io.quorumlb.node.api.cluster.LeadershipTransferHandler;
import io.quorumlb.node.api.cluster.MaintenanceHandler;
import io.quorumlb.node.api.cluster.MembershipHandler;
import io.quorumlb.node.api.cluster.MoveGate;
import io.quorumlb.node.api.cluster.RemovalHandler;
import io.quorumlb.node.api.cluster.ServeAloneHandler;
import io.quorumlb.node.api.cluster.VipListing;
import io.quorumlb.node.api.cluster.VipMoveHandler;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WriteExecutor;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.OfferJoinResponse;
import io.quorumlb.proto.v1.RemoveNodeResponse;
import io.quorumlb.proto.v1.ReplaceNodeResponse;
import io.quorumlb.proto.v1.ServeAloneRequest;
import io.quorumlb.proto.v1.ServeAloneResponse;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.TransferLeadershipRequest;
import io.quorumlb.proto.v1.TransferLeadershipResponse;
import java.util.List;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The RPCs for the membership, maintenance and leadership of nodes, and for the owners of VIPs. */
record NodeRpcs(
        RpcRegistry rpcs,
        StateWatch watch,
        WriteExecutor writes,
        JoinOffers offers,
        MaintenanceHandler maintenance,
        LeadershipTransferHandler leadershipTransfer,
        ServeAloneHandler serveAlone,
        MoveGate gate,
        RandomGenerator random) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRpcs.class);

    void register() {
        var removals = new RemovalHandler(watch, writes, gate, rpcs::now);
        var moves = new VipMoveHandler(watch, gate, rpcs::now);
        rpcs.read(ControlServiceGrpc.getListNodesMethod(), _ -> MembershipHandler.list(watch.current()));
        rpcs.write(
                ControlServiceGrpc.getAddNodeMethod(),
                request -> MembershipHandler.of(request, rpcs.applied(), random));
        rpcs.write(
                ControlServiceGrpc.getSetNodeRoleMethod(),
                request -> MembershipHandler.of(request, rpcs.applied(), rpcs.now()));
        rpcs.plan(ControlServiceGrpc.getReplaceNodeMethod(), (request, origin) -> {
            Command.SetNode command = MembershipHandler.of(request, rpcs.applied(), rpcs.now(), random);
            List<String> warnings = removals.depart(command.after().id(), origin, command);
            return WritePlan.of(
                    command,
                    ReplaceNodeResponse.newBuilder().addAllWarnings(warnings).build());
        });
        rpcs.plan(ControlServiceGrpc.getRemoveNodeMethod(), (request, origin) -> {
            Command.RemoveNode command = MembershipHandler.of(request, rpcs.applied(), rpcs.now());
            List<String> warnings = removals.depart(command.node(), origin, command);
            return WritePlan.of(
                    command,
                    RemoveNodeResponse.newBuilder().addAllWarnings(warnings).build());
        });
        rpcs.unary(ControlServiceGrpc.getOfferJoinMethod(), request -> {
            Commands.validated("offer", () -> {
                offers.put(request);
                return true;
            });
            return OfferJoinResponse.newBuilder()
                    .setNode(watch.current().settings().self().value())
                    .setSeconds((int) JoinOffers.LIFETIME.toSeconds())
                    .setPort(offers.port())
                    .build();
        });
        rpcs.plan(ControlServiceGrpc.getSetNodeMaintenanceMethod(), this::setMaintenance);
        rpcs.unary(ControlServiceGrpc.getGetNodeMaintenanceMethod(), maintenance::get);
        rpcs.unary(ControlServiceGrpc.getTransferLeadershipMethod(), this::transferLeadership);
        rpcs.dryRun(ControlServiceGrpc.getTransferLeadershipMethod(), leadershipTransfer::dryRun);
        rpcs.unary(ControlServiceGrpc.getServeAloneMethod(), this::serveAlone);
        rpcs.write(ControlServiceGrpc.getSetProvisionalTakeoverMethod(), Commands::of);
        rpcs.write(ControlServiceGrpc.getSetFailoverTimeMethod(), Commands::of);
        rpcs.read(
                ControlServiceGrpc.getListVipsMethod(),
                request -> VipListing.list(watch.current(), request, rpcs.now()));
        rpcs.planOrDryRun(ControlServiceGrpc.getMoveVipMethod(), (request, _) -> moves.move(request));
        rpcs.planOrDryRun(ControlServiceGrpc.getRebalanceVipsMethod(), (_, _) -> moves.rebalance());
    }

    private WritePlan setMaintenance(SetNodeMaintenanceRequest request, Origin origin) throws InterruptedException {
        WritePlan plan = maintenance.set(request, origin);
        if (!request.getForce() && plan.command() instanceof Command.SetMaintenance set && request.getMaintenance()) {
            gate.requireSuccessors("node", set.node());
            // The guards see what the checks have found.
            return maintenance.set(request, origin);
        }
        return plan;
    }

    private TransferLeadershipResponse transferLeadership(TransferLeadershipRequest request)
            throws InterruptedException {
        String before = watch.current().leader().map(NodeId::value).orElse("");
        TransferLeadershipResponse response = leadershipTransfer.respond(request);
        if (!response.getLeader().equals(before)) {
            try {
                writes.audit(new AuditChange("cluster", "leader", before, response.getLeader()));
            } catch (StatusRuntimeException e) {
                LOG.warn("leadership was transferred, but its audit record was not committed: {}", e.getMessage());
            }
        }
        return response;
    }

    private ServeAloneResponse serveAlone(ServeAloneRequest request) {
        var response = serveAlone.respond(request, rpcs.now()).toBuilder();
        if (request.getDryRun()) {
            RoleWarnings.find(ControlServiceGrpc.getServeAloneMethod(), request).ifPresent(response::addWarnings);
        }
        return response.build();
    }
}
