package io.quorumlb.storm.run.api;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.VotingRole;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.record.Recorder;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Decides whether the cluster has fully recovered, so that the next fault is a first failure again. */
public final class Convergence {
    private final ApiClient api;

    public Convergence(Cluster cluster) {
        api = new ApiClient(cluster, Recorder.discarding(), 0, "convergence");
    }

    /**
     * Returns what is still missing; empty once all three nodes vote and have converged, the listeners are serving and
     * every gateway address is on its preferred owner.
     */
    public Optional<String> problem(List<String> listeners) {
        Optional<String> problem = check(
                api.randomNode(),
                ListSegmentsRequest.getDefaultInstance(),
                ListSegmentsResponse.class,
                this::gatewayProblem);
        for (String node : Layout.NODES) {
            problem = problem.or(() -> check(
                    node,
                    GetClusterStatusRequest.getDefaultInstance(),
                    GetClusterStatusResponse.class,
                    Convergence::nodeProblem));
        }
        return problem.or(() -> check(
                api.randomNode(),
                ListServicesRequest.getDefaultInstance(),
                ListServicesResponse.class,
                services -> serviceProblem(services, listeners)));
    }

    private <R extends Message> Optional<String> check(
            String node, Message request, Class<R> type, Function<R, Optional<String>> problem) {
        Call call = api.call(node, request);
        return ApiClient.response(call, type).map(problem).orElseGet(() -> Optional.of(ApiClient.failure(call)));
    }

    private static Optional<String> nodeProblem(GetClusterStatusResponse status) {
        if (!status.getConverged()) {
            return Optional.of("%s reports %s".formatted(status.getAnsweredBy(), status.getVerdict()));
        }
        return Layout.NODES.stream()
                .filter(name -> status.getNodesList().stream()
                        .noneMatch(node -> node.getNode().equals(name)
                                && node.getVoting() == VotingRole.VOTING_ROLE_VOTER
                                && !node.hasMaintenance()))
                .findFirst()
                .map(name -> name + " is not a voter in service");
    }

    private static Optional<String> serviceProblem(ListServicesResponse services, List<String> listeners) {
        for (String listener : listeners) {
            Optional<String> problem = services.getServicesList().stream()
                    .filter(service -> service.getListener().getName().equals(listener))
                    .findFirst()
                    .map(service -> service.getState() == ServiceState.SERVICE_STATE_SERVING
                            ? Optional.<String>empty()
                            : Optional.of("listener %s is not serving: %s"
                                    .formatted(listener, String.join("; ", service.getReasonsList()))))
                    .orElse(Optional.of("listener %s does not exist".formatted(listener)));
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    /** Also ends the hold-down, which would grow with every round. */
    private Optional<String> gatewayProblem(ListSegmentsResponse segments) {
        Optional<Gateway> away = segments.getSegmentsList().stream()
                .flatMap(segment -> segment.getGatewaysList().stream())
                .filter(gateway -> !gateway.getOwner().equals(gateway.getNode()))
                .findFirst();
        if (away.isPresent()) {
            var _ = api.call(
                    api.randomNode(),
                    SetNodeMaintenanceRequest.newBuilder()
                            .setNode(away.get().getNode())
                            .build());
        }
        return away.map(gateway -> "gateway %s is still on %s".formatted(gateway.getAddress(), gateway.getOwner()));
    }
}
