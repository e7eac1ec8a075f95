package io.quorumlb.node.api.traffic;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.core.report.ListenerHandshakes;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.traffic.Figure;
import io.quorumlb.node.traffic.TrafficSum;
import io.quorumlb.node.wire.HandshakesCodec;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.GetNodeStatusResponse;
import io.quorumlb.proto.v1.GetTrafficRequest;
import io.quorumlb.proto.v1.GetTrafficResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.MemberTraffic;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.NodeTraffic;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.ServiceTraffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/** Handles GetTraffic, and adds the same figures to the lists of services, members and nodes. */
public final class CurrentTraffic {
    private static final int NAMES_MAX = 1000;
    private static final int MEMBERS_MAX = 5000;

    private CurrentTraffic() {}

    /** Returns the traffic of the requested services. */
    public static GetTrafficResponse get(
            NodeState state, GetTrafficRequest request, NodeReports all, MonotonicTime now) {
        if (request.getServicesCount() > NAMES_MAX) {
            throw ApiErrors.invalid(
                    "services",
                    "services has %d names, the limit is %d: use label_selector"
                            .formatted(request.getServicesCount(), NAMES_MAX));
        }
        var selection = ServiceSelection.of(
                state.cluster(), "services", request.getServicesList(), ListQuery.selector(request.getLabelSelector()));
        NodeReports reports = request.getNode().isEmpty()
                ? all
                : all.only(NodeNames.find(
                        "node", request.getNode(), state.settings().nodes()));
        GetTrafficResponse.Builder response = withoutMembers(state, selection, reports);
        addHandshakes(
                response, state, new ListenerHandshakes(state, reports.reports().keySet(), now));
        if (request.getIncludeMembers()) {
            addMembers(response, selection, reports);
        }
        return response.build();
    }

    /** Returns the total, the services and the nodes. */
    static GetTrafficResponse.Builder withoutMembers(NodeState state, ServiceSelection selection, NodeReports reports) {
        var response = GetTrafficResponse.newBuilder()
                .setAnsweredBy(state.settings().self().value())
                .setSimulated(reports.simulated())
                .setTotal(reports.toWire(reports.total(selection::contains), selection.figures(selection.pools())))
                .addAllNodes(nodes(selection, reports));
        Map<Integer, TrafficSum> sums = reports.byListener();
        var index = state.cluster().model().services();
        for (Listener listener : selection.listeners().values()) {
            response.addServices(ServiceTraffic.newBuilder()
                    .setService(listener.name())
                    .setPartOf(index.nameOf(listener))
                    .setTraffic(reports.toWire(
                            sum(sums, listener.id()),
                            selection.figures(state.cluster().poolsReachedBy(listener)))));
        }
        return response;
    }

    private static void addHandshakes(
            GetTrafficResponse.Builder response, NodeState state, ListenerHandshakes handshakes) {
        for (ServiceTraffic.Builder service : response.getServicesBuilderList()) {
            state.cluster()
                    .model()
                    .listener(service.getService())
                    .flatMap(handshakes::of)
                    .ifPresent(report -> service.setHandshakes(HandshakesCodec.toWire(report.counts())));
        }
    }

    private static void addMembers(
            GetTrafficResponse.Builder response, ServiceSelection selection, NodeReports reports) {
        Model model = selection.cluster().model();
        Map<Integer, TrafficSum> sums = selection.byMember(reports);
        List<Member> members = new ArrayList<>();
        selection.pools().stream()
                .flatMap(id -> model.pools().find(id).stream())
                .filter(pool -> !pool.portPool())
                .forEach(pool -> members.addAll(model.presentMembersOf(pool.id())));
        members.sort(
                Comparator.comparingDouble(member -> -sum(sums, member.id()).bits()));
        for (Member member : members.subList(0, Math.min(members.size(), MEMBERS_MAX))) {
            response.addMembers(MemberTraffic.newBuilder()
                    .setPool(model.pools().find(member.poolId()).orElseThrow().name())
                    .setMember(member.name())
                    .setTraffic(reports.toWire(sum(sums, member.id()), selection.figures(List.of(member.poolId())))));
        }
        response.setMembersOmitted(members.size() - response.getMembersCount());
    }

    private static List<NodeTraffic> nodes(ServiceSelection selection, NodeReports reports) {
        SortedSet<Integer> pools = selection.pools();
        List<NodeTraffic> nodes = new ArrayList<>();
        reports.reports().forEach((node, report) -> {
            var traffic = NodeTraffic.newBuilder().setNode(node.value()).setError(report.getError());
            if (report.getError().isEmpty()) {
                NodeReports one = reports.only(node);
                traffic.setTraffic(one.toWire(one.total(selection::contains), selection.figures(pools)));
            }
            nodes.add(traffic.build());
        });
        return nodes;
    }

    /** Returns the services with their traffic. */
    public static ListServicesResponse addTo(ListServicesResponse list, NodeState state, NodeReports reports) {
        var selection = ServiceSelection.visible(state.cluster());
        Map<Integer, TrafficSum> sums = reports.byListener();
        var response = list.toBuilder().setTrafficSource(reports.source());
        for (ServiceStatus.Builder service : response.getServicesBuilderList()) {
            TrafficSum sum = sum(sums, service.getListener().getId());
            service.setPacketsPerSecond(
                    sum.toWire(Set.of(Figure.RECEIVED_PACKETS)).getReceivedPacketsPerSecond());
            Listener listener = selection.listeners().get(service.getListener().getId());
            if (listener != null) {
                service.setTraffic(
                        reports.toWire(sum, selection.figures(state.cluster().poolsReachedBy(listener))));
            } else {
                service.clearHandshakes();
            }
        }
        return response.build();
    }

    /** Returns the members with their traffic. A member that no visible service reaches has none. */
    public static ListMembersResponse addTo(ListMembersResponse list, NodeState state, NodeReports reports) {
        var selection = ServiceSelection.visible(state.cluster());
        Map<Integer, TrafficSum> sums = selection.byMember(reports);
        SortedSet<Integer> pools = selection.pools();
        var response = list.toBuilder().setTrafficSource(reports.source());
        Stream.concat(response.getMembersBuilderList().stream(), response.getDeletedMembersBuilderList().stream())
                .forEach(status -> state.cluster()
                        .model()
                        .pool(status.getMember().getPool())
                        .filter(pool -> pools.contains(pool.id()))
                        .ifPresent(pool -> status.setTraffic(reports.toWire(
                                sum(sums, status.getMember().getId()), selection.figures(List.of(pool.id()))))));
        return response.build();
    }

    /** Returns the status with the traffic of each node. */
    public static GetClusterStatusResponse addTo(
            GetClusterStatusResponse status, NodeState state, NodeReports reports) {
        var response = status.toBuilder().setTrafficSource(reports.source());
        addTo(response.getNodesBuilderList(), state, reports);
        return response.build();
    }

    /** Returns the status with the node's traffic. */
    public static GetNodeStatusResponse addTo(GetNodeStatusResponse status, NodeState state, NodeReports all) {
        NodeReports reports = all.only(new NodeId(status.getStatus().getNode()));
        var response = status.toBuilder().setTrafficSource(reports.source());
        addTo(List.of(response.getStatusBuilder()), state, reports);
        return response.build();
    }

    private static void addTo(List<NodeStatus.Builder> statuses, NodeState state, NodeReports reports) {
        for (NodeTraffic node : nodes(ServiceSelection.visible(state.cluster()), reports)) {
            statuses.stream()
                    .filter(status -> node.hasTraffic() && status.getNode().equals(node.getNode()))
                    .forEach(status -> status.setTraffic(node.getTraffic()));
        }
    }

    private static TrafficSum sum(Map<Integer, TrafficSum> sums, int id) {
        TrafficSum sum = sums.get(id);
        return sum == null ? new TrafficSum() : sum;
    }
}
