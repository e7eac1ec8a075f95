package io.quorumlb.node.api;

import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.cluster.BriefStatus;
import io.quorumlb.node.api.cluster.ClusterStatusHandler;
import io.quorumlb.node.api.cluster.CountersHandler;
import io.quorumlb.node.api.cluster.DiagnoseHandler;
import io.quorumlb.node.api.cluster.TraceHandler;
import io.quorumlb.node.api.traffic.CurrentTraffic;
import io.quorumlb.node.api.traffic.HistoryHandler;
import io.quorumlb.node.api.traffic.NodeReports;
import io.quorumlb.node.api.traffic.TrafficCollector;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.doctor.QuorumFindings;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.NeighbourListing;
import io.quorumlb.node.wire.ServiceListing;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DiagnoseResponse;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.GetNodeStatusRequest;
import io.quorumlb.proto.v1.GetNodeStatusResponse;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.TracedPacket;
import java.util.function.Function;
import java.util.function.Supplier;

/** The RPCs that report what the nodes observe. {@link ControlEndpoint} describes the tracer and the diagnostics. */
record StatusRpcs(
        RpcRegistry rpcs,
        StateWatch watch,
        PeerLinks links,
        RoleThreads computeThreads,
        TrafficCollector traffic,
        Function<TracedPacket, NodeTrace> tracer,
        Supplier<Examination> diagnostics) {
    void register() {
        var clusterStatus = rpcs.withReadPermit((GetClusterStatusRequest request) -> {
            var status = ClusterStatusHandler.of(watch.current(), rpcs.now());
            return request.getBrief() ? BriefStatus.of(status, request.getPool()) : status;
        });
        rpcs.unary(ControlServiceGrpc.getGetClusterStatusMethod(), request -> {
            GetClusterStatusResponse status = clusterStatus.handle(request);
            return request.getIncludeTraffic()
                    ? CurrentTraffic.addTo(status, watch.current(), traffic.listeners())
                    : status;
        });
        var nodeStatus = rpcs.withReadPermit(
                (GetNodeStatusRequest request) -> ClusterStatusHandler.of(watch.current(), request, rpcs.now()));
        rpcs.unary(ControlServiceGrpc.getGetNodeStatusMethod(), request -> {
            GetNodeStatusResponse status = nodeStatus.handle(request);
            return request.getIncludeTraffic()
                    ? CurrentTraffic.addTo(status, watch.current(), traffic.listeners())
                    : status;
        });
        rpcs.unary(ControlServiceGrpc.getListServicesMethod(), _ -> {
            NodeReports reports = traffic.listeners();
            NodeState state = watch.current();
            return computeThreads.compute(() -> {
                var services = ServiceListing.of(state, rpcs.now()).toBuilder();
                QuorumFindings.loss(state, rpcs.now()).ifPresent(services::setQuorumLoss);
                return CurrentTraffic.addTo(services.build(), state, reports);
            });
        });
        rpcs.unary(ControlServiceGrpc.getGetTrafficMethod(), request -> {
            NodeReports reports = request.getIncludeMembers() ? traffic.members() : traffic.listeners();
            return computeThreads.compute(() -> CurrentTraffic.get(watch.current(), request, reports, rpcs.now()));
        });
        rpcs.unary(
                ControlServiceGrpc.getGetTrafficHistoryMethod(),
                request -> HistoryHandler.get(watch.current(), request, traffic));
        rpcs.status(
                ControlServiceGrpc.getListNeighboursMethod(), _ -> NeighbourListing.of(watch.current(), rpcs.now()));
        rpcs.unary(
                ControlServiceGrpc.getGetCountersMethod(),
                request -> CountersHandler.of(watch.current(), links, request, rpcs.now()).toBuilder()
                        .setSimulated(traffic.isSimulated())
                        .build());
        rpcs.unary(
                ControlServiceGrpc.getTracePacketMethod(),
                request -> TraceHandler.of(watch.current().settings(), links, tracer, request));
        rpcs.unary(ControlServiceGrpc.getDiagnoseMethod(), _ -> {
            NodeState state = watch.current();
            DiagnoseResponse found = DiagnoseHandler.of(
                    state.settings().self(),
                    state.settings().nodes(),
                    links,
                    diagnostics,
                    () -> ClusterViews.of(watch.current(), rpcs.now()),
                    () -> ServiceListing.of(watch.current(), rpcs.now()).getServicesList());
            return DiagnoseHandler.withMaintenance(
                            DiagnoseHandler.withAdvice(found, state.settings()),
                            watch.current().cluster().nodes())
                    .toBuilder()
                    .setRedundancy(ClusterStatusHandler.redundancy(watch.current(), rpcs.now()))
                    .build();
        });
    }
}
