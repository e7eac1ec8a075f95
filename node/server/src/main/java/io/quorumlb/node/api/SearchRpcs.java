package io.quorumlb.node.api;

import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.search.ChangeSearch;
import io.quorumlb.node.api.search.MemberSearch;
import io.quorumlb.node.api.search.ServiceSearch;
import io.quorumlb.node.api.traffic.NodeReports;
import io.quorumlb.node.api.traffic.TrafficCollector;
import io.quorumlb.node.api.traffic.TrafficScope;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import java.util.Optional;

/** The search RPCs. Like the status RPCs they read the current state, however stale. */
record SearchRpcs(
        RpcRegistry rpcs,
        StateWatch watch,
        ChangeJournal journal,
        RoleThreads computeThreads,
        TrafficCollector traffic) {
    void register() {
        rpcs.unary(ControlServiceGrpc.getSearchServicesMethod(), request -> {
            NodeReports reports = traffic.listeners();
            return computeThreads.compute(() -> {
                NodeState state = watch.current();
                var scope = new TrafficScope(state, request.getService(), request.getNode(), reports);
                return ServiceSearch.of(
                                state.cluster(),
                                ServiceHealthEvaluator.of(state, rpcs.now()),
                                scope.services(),
                                request)
                        .setTenantSelector(TrafficScope.tenantSelector())
                        .build();
            });
        });
        rpcs.unary(ControlServiceGrpc.getSearchMembersMethod(), request -> {
            if (request.getWithoutTraffic()) {
                return computeThreads.compute(
                        () -> MemberSearch.of(watch.current(), request, _ -> Optional.empty(), rpcs.now()));
            }
            NodeReports reports = traffic.members();
            return computeThreads.compute(() -> {
                NodeState state = watch.current();
                var scope = new TrafficScope(state, request.getService(), request.getNode(), reports);
                return MemberSearch.of(state, request, scope.members(), rpcs.now());
            });
        });
        rpcs.unary(
                ControlServiceGrpc.getSearchChangesMethod(),
                request -> computeThreads.compute(() -> ChangeSearch.of(watch.current(), journal, request)));
    }
}
