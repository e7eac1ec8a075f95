package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.LoadBalancerCommands;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.api.request.PrefixListCommands;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreateListenerResponse;
import io.quorumlb.proto.v1.CreateMemberResponse;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import io.quorumlb.proto.v1.DeleteListenerResponse;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.DeletePoolResponse;
import io.quorumlb.proto.v1.SetLoadBalancerRequest;
import io.quorumlb.proto.v1.SetLoadBalancerResponse;
import io.quorumlb.proto.v1.SetMemberCeilingRequest;
import io.quorumlb.proto.v1.SetMemberCeilingResponse;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetMemberWeightResponse;
import io.quorumlb.proto.v1.UpdatePrefixListRequest;
import io.quorumlb.proto.v1.UpdatePrefixListResponse;
import java.util.List;

/** Plans the single-object writes whose responses carry {@link Warnings}. */
public final class WarnedWrites {
    private WarnedWrites() {}

    public static WritePlan of(CreateListenerRequest request, NodeState state) {
        Command.CreateListener command = Commands.of(request, state);
        return InferredCreates.listener(command, state).orElseGet(() -> createListener(command, state));
    }

    private static WritePlan createListener(Command command, NodeState state) {
        List<String> warnings = ForwardingWarnings.between(
                state, StateMachine.apply(state.cluster(), command).state());
        return warnings.isEmpty()
                ? WritePlan.of(command)
                : WritePlan.of(
                        command,
                        CreateListenerResponse.newBuilder()
                                .addAllWarnings(warnings)
                                .build());
    }

    public static WritePlan createMember(Command command, ClusterState cluster) {
        List<String> warnings = cluster.handovers().listeners().isEmpty()
                ? List.of()
                : FormerPoolWarnings.between(
                        cluster, StateMachine.apply(cluster, command).state());
        return warnings.isEmpty()
                ? WritePlan.of(command)
                : WritePlan.of(
                        command,
                        CreateMemberResponse.newBuilder()
                                .addAllWarnings(warnings)
                                .build());
    }

    public static WritePlan of(DeleteListenerRequest request, ClusterState cluster) {
        Command command = Commands.of(request);
        return WritePlan.of(
                command,
                DeleteListenerResponse.newBuilder()
                        .addAllWarnings(Warnings.lostServices(cluster, command))
                        .build());
    }

    public static WritePlan of(DeletePoolRequest request, ClusterState cluster) {
        Command command = Commands.of(request);
        return WritePlan.of(
                command,
                DeletePoolResponse.newBuilder()
                        .addAllWarnings(FormerPoolWarnings.between(
                                cluster, StateMachine.apply(cluster, command).state()))
                        .build());
    }

    public static WritePlan of(UpdatePrefixListRequest request, ClusterState cluster) {
        Command command = PrefixListCommands.update(request);
        Model after = StateMachine.apply(cluster, command).state().model();
        return WritePlan.of(
                command,
                UpdatePrefixListResponse.newBuilder()
                        .addAllWarnings(FilterWarnings.between(cluster.model(), after))
                        .build());
    }

    public static WritePlan of(SetLoadBalancerRequest request, ClusterState cluster) {
        Command command = LoadBalancerCommands.set(request);
        return WritePlan.of(
                command,
                SetLoadBalancerResponse.newBuilder()
                        .addAllWarnings(Warnings.lostServices(cluster, command))
                        .build());
    }

    public static WritePlan of(SetMemberWeightRequest request, ClusterState cluster) {
        Command command = MemberCommands.of(request);
        var warnings = Warnings.zeroed(
                cluster.model(),
                request.getPool() + "/" + request.getMember(),
                "weight",
                request.getWeight(),
                Member::weight);
        return warnings.isEmpty()
                ? WritePlan.of(command)
                : WritePlan.of(
                        command,
                        SetMemberWeightResponse.newBuilder()
                                .addAllWarnings(warnings)
                                .build());
    }

    public static WritePlan of(SetMemberCeilingRequest request, ClusterState cluster) {
        Command command = Commands.of(request);
        var warnings = Warnings.zeroed(
                cluster.model(),
                request.getPool() + "/" + request.getMember(),
                "ceiling",
                request.getCeiling(),
                Member::ceiling);
        return warnings.isEmpty()
                ? WritePlan.of(command)
                : WritePlan.of(
                        command,
                        SetMemberCeilingResponse.newBuilder()
                                .addAllWarnings(warnings)
                                .build());
    }
}
