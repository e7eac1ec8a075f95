package io.quorumlb.node.api;

import io.quorumlb.node.api.connection.ConnectionHandler;
import io.quorumlb.node.api.traffic.TrafficCollector;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ControlServiceGrpc;

/** The RPCs that list and reset source NAT connections. */
record ConnectionRpcs(RpcRegistry rpcs, StateWatch watch, ConnectionHandler connections, TrafficCollector traffic) {
    void register() {
        rpcs.fromApplied(
                ControlServiceGrpc.getListClientConnectionsMethod(),
                request -> connections.list(watch.current(), request).toBuilder()
                        .setSimulated(traffic.isSimulated())
                        .build());
        rpcs.planOrDryRun(
                ControlServiceGrpc.getResetClientConnectionsMethod(),
                (request, _) -> connections.reset(watch.current(), request));
    }
}
