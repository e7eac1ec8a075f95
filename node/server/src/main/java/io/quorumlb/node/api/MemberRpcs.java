package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.config.ConfigPlanner;
import io.quorumlb.node.api.config.NamedMemberHandler;
import io.quorumlb.node.api.pool.ExplainHandler;
import io.quorumlb.node.api.pool.MemberListing;
import io.quorumlb.node.api.pool.ServiceTargets;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.api.request.MemberLabels;
import io.quorumlb.node.api.traffic.CurrentTraffic;
import io.quorumlb.node.api.traffic.NodeReports;
import io.quorumlb.node.api.traffic.TrafficCollector;
import io.quorumlb.node.api.write.InferredCreates;
import io.quorumlb.node.api.write.LinkChecks;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.EnableMemberResponse;
import io.quorumlb.proto.v1.HoldMemberResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ReleaseMemberResponse;
import java.util.Optional;

/** The RPCs for members. */
record MemberRpcs(
        RpcRegistry rpcs,
        StateWatch watch,
        ConfigPlanner configPlanner,
        PeerLinks links,
        RoleThreads computeThreads,
        TrafficCollector traffic) {
    void register() {
        rpcs.plan(ControlServiceGrpc.getCreateMemberMethod(), (request, _) -> createMember(request));
        rpcs.fromApplied(ControlServiceGrpc.getListMembersMethod(), request -> {
            Optional<NodeReports> reports =
                    request.getIncludeTraffic() ? Optional.of(traffic.members()) : Optional.empty();
            return computeThreads.compute(() -> {
                NodeState state = watch.current();
                ListMembersResponse members = new MemberListing(state, rpcs.now()).list(request);
                return reports.map(found -> CurrentTraffic.addTo(members, state, found))
                        .orElse(members);
            });
        });
        rpcs.write(ControlServiceGrpc.getDeleteMemberMethod(), Commands::of);
        registerNamedActions();
        rpcs.write(ControlServiceGrpc.getSetMemberWeightMethod(), MemberCommands::of);
        rpcs.write(ControlServiceGrpc.getSetMemberCeilingMethod(), Commands::of);
        rpcs.write(ControlServiceGrpc.getSetMemberMacMethod(), Commands::of);
        rpcs.planOrDryRun(ControlServiceGrpc.getUpdateMemberMethod(), configPlanner::updateMember);
        rpcs.fromApplied(
                ControlServiceGrpc.getExplainMemberMethod(),
                request -> ExplainHandler.of(watch.current(), links, request, rpcs.now()));
        rpcs.planOrDryRun(ControlServiceGrpc.getChangeMembersMethod(), configPlanner::changeMembers);
        rpcs.plan(
                ControlServiceGrpc.getStepMemberRunMethod(),
                (request, _) -> WritePlan.of(MemberCommands.of(request))
                        .withObjects("run " + request.getStep().getRun()));
    }

    private void registerNamedActions() {
        rpcs.plan(
                ControlServiceGrpc.getDrainMemberMethod(),
                (request, _) -> NamedMemberHandler.plan(
                        watch.current().cluster(),
                        request.getPool(),
                        request.getMember(),
                        MemberCommands.of(request),
                        (deleted, warnings) -> DrainMemberResponse.newBuilder()
                                .addAllDeletedMembers(deleted)
                                .addAllWarnings(warnings)
                                .build()));
        rpcs.plan(
                ControlServiceGrpc.getEnableMemberMethod(),
                (request, origin) ->
                        // A precondition on an object applies only to a write of that one object.
                        origin.expectedObjectRevision().isPresent()
                                ? WritePlan.of(MemberCommands.of(request))
                                : NamedMemberHandler.plan(
                                        watch.current().cluster(),
                                        request.getPool(),
                                        request.getMember(),
                                        MemberCommands.of(request),
                                        (_, warnings) -> EnableMemberResponse.newBuilder()
                                                .addAllWarnings(warnings)
                                                .build()));
        rpcs.plan(
                ControlServiceGrpc.getHoldMemberMethod(),
                (request, _) -> NamedMemberHandler.plan(
                        watch.current().cluster(),
                        request.getPool(),
                        request.getMember(),
                        MemberCommands.of(request),
                        (_, warnings) -> HoldMemberResponse.newBuilder()
                                .addAllWarnings(warnings)
                                .build()));
        rpcs.plan(
                ControlServiceGrpc.getReleaseMemberMethod(),
                (request, _) -> NamedMemberHandler.plan(
                        watch.current().cluster(),
                        request.getPool(),
                        request.getMember(),
                        MemberCommands.of(request),
                        (_, _) -> ReleaseMemberResponse.getDefaultInstance()));
    }

    /** Waits for this node's state only if the plan depends on it, so that other requests are forwarded at once. */
    private WritePlan createMember(CreateMemberRequest request) throws InterruptedException {
        Command.CreateMember given =
                new ServiceTargets(watch.current().cluster().model()).store(Commands.of(request));
        boolean restricted = LinkCheck.restricts(watch.current(), given.member());
        NodeState state = restricted || given.segment().isEmpty() || MemberLabels.lacksTenantLabels(given.member())
                ? rpcs.applied()
                : watch.current();
        Command.CreateMember command = InferredCreates.withSegment(
                MemberLabels.withTenantLabels(given, state.cluster().model()),
                state.cluster().model());
        return InferredCreates.member(command, state)
                .orElseGet(() -> WritePlan.of(restricted ? LinkChecks.require(state, command) : command));
    }
}
