package io.quorumlb.lbctl;

import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.List;

/** Sample service status responses. */
final class ServiceSamples {
    private static final Listener WEB = Listener.newBuilder()
            .setName("web-http")
            .setVip("10.99.0.10")
            .setProtocol(Protocol.PROTOCOL_TCP)
            .setPort(80)
            .build();

    private ServiceSamples() {}

    static ListServicesResponse healthy() {
        return ListServicesResponse.newBuilder()
                .addServices(ServiceStatus.newBuilder()
                        .setService("web-http")
                        .setListener(WEB)
                        .setState(ServiceState.SERVICE_STATE_SERVING)
                        .setServing(4)
                        .setWanted(4)
                        .setNodes(3)
                        .setPacketsPerSecond(1234.4)
                        .setTraffic(TrafficStats.newBuilder()
                                .setOpenConnections(12_345)
                                .setNewConnectionsPerSecond(87.6)
                                .setReceivedBitsPerSecond(2e6)
                                .setReturnedBitsPerSecond(41.5e6)))
                .setNodes(3)
                .setConverged(true)
                .setVerdict("CONVERGED 3/3")
                .build();
    }

    static ListServicesResponse troubled() {
        return healthy().toBuilder()
                .setServices(
                        0,
                        healthy().getServices(0).toBuilder()
                                .setState(ServiceState.SERVICE_STATE_DEGRADED)
                                .setServing(3)
                                .setPacketsPerSecond(56_700)
                                .addReasons("be1: 404 from /health, seen by 3 of 3 nodes"))
                .addServices(ServiceStatus.newBuilder()
                        .setService("dns")
                        .setListener(Listener.newBuilder()
                                .setName("dns")
                                .setVip("fd00:99::10")
                                .setProtocol(Protocol.PROTOCOL_UDP)
                                .setPort(53))
                        .setState(ServiceState.SERVICE_STATE_DOWN)
                        .setWanted(2)
                        .setNodes(3)
                        .addAllReasons(List.of("clients are refused", "be5: no answer, seen by 3 of 3 nodes")))
                .build();
    }
}
