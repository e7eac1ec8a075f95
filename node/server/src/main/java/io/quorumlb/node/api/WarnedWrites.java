package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import io.quorumlb.proto.v1.DeleteListenerResponse;
import io.quorumlb.proto.v1.SetLoadBalancerRequest;
import io.quorumlb.proto.v1.SetLoadBalancerResponse;
import io.quorumlb.proto.v1.SetMemberCeilingRequest;
import io.quorumlb.proto.v1.SetMemberCeilingResponse;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetMemberWeightResponse;

/** Plans the single-object writes whose responses carry {@link Warnings}. */
final class WarnedWrites {
    private WarnedWrites() {}

    static WritePlan of(DeleteListenerRequest request, ClusterState cluster) {
        Command command = Commands.of(request);
        return WritePlan.of(
                command,
                DeleteListenerResponse.newBuilder()
                        .addAllWarnings(Warnings.lostServices(cluster, command))
                        .build());
    }

    static WritePlan of(SetLoadBalancerRequest request, ClusterState cluster) {
        Command command = LoadBalancerCommands.set(request);
        return WritePlan.of(
                command,
                SetLoadBalancerResponse.newBuilder()
                        .addAllWarnings(Warnings.lostServices(cluster, command))
                        .build());
    }

    static WritePlan of(SetMemberWeightRequest request, ClusterState cluster) {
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

    static WritePlan of(SetMemberCeilingRequest request, ClusterState cluster) {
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
