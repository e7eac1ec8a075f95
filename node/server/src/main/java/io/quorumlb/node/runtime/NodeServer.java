package io.quorumlb.node.runtime;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.raft.RatisLog;
import io.quorumlb.node.access.ClientAccess;
import io.quorumlb.node.api.ApiServer;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.PeerAccess;
import io.quorumlb.node.peer.PeerEndpoint;
import io.quorumlb.node.shell.EffectPerformer;
import io.quorumlb.node.shell.LoopWatchdog;
import io.quorumlb.node.telemetry.NodeMeters;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the ports of a node for clients and peers, and runs its loop. */
final class NodeServer {
    private static final Logger LOG = LoggerFactory.getLogger("node");

    private final NodeConfiguration configuration;
    private final Controller controller;
    private final ClientAccess access;
    private final PeerAccess peers;
    private final RatisLog raft;

    NodeServer(NodeContext node, NodeCredentials credentials, RatisLog raft) {
        this.raft = raft;
        this.configuration = node.configuration;
        this.controller = node.controller;
        this.access = credentials.clients;
        this.peers = credentials.peers;
    }

    /** Serves until the thread is interrupted. */
    void serve(
            Controller.Endpoints endpoints,
            ReplicatedLog log,
            NodeMeters meters,
            EffectPerformer performer,
            Runnable onStep)
            throws IOException, InterruptedException {
        ServerServiceDefinition control =
                access.guarded(() -> ServerInterceptors.intercept(endpoints.control(), controller.admission()));
        Optional<Supplier<Duration>> handshakeInterval =
                access.tls().map(_ -> controller.admission()::handshakeInterval);
        try (var api = ApiServer.start(
                        new ApiServer.Addresses(
                                InetAddress.ofLiteral(configuration.address().toString()),
                                configuration.ports().api(),
                                configuration.ports().peer()),
                        clients(control, access, handshakeInterval),
                        new ApiServer.PeerConfig(endpoints.peer(), peers.serverCredentials()),
                        controller.watch(),
                        NodeState::ready);
                var http = HttpPorts.start(
                        configuration,
                        access,
                        peers,
                        control,
                        handshakeInterval,
                        endpoints.control().offers(),
                        meters::scrape,
                        controller.watch());
                var _ = new InitialSegment(configuration.data(), controller::state, log);
                var stop = new StopHook(controller);
                var service = SystemdNotifier.of(System.getenv());
                var watchdog = LoopWatchdog.start(log)) {

            LOG.info("listening api={}:{} {}", configuration.address(), api.apiPort(), http);

            raft.serve(api.peerServices(), PeerEndpoint.MESSAGE_BYTES_MAX);
            try {
                service.ready();
                controller.run(performer, took -> {
                    watchdog.onStep();
                    meters.recordStep(took);
                    onStep.run();
                    stop.onStep();
                    service.onStep(controller.now(), controller.state());
                });
            } finally {
                // Otherwise the peers would move to the Raft port when the peer port closes.
                raft.serve(List.of(), 0);
            }
        }
    }

    private static ApiServer.ClientConfig clients(
            ServerServiceDefinition control, ClientAccess access, Optional<Supplier<Duration>> handshakeInterval) {
        return new ApiServer.ClientConfig(
                List.of(control, access.guarded(ProtoReflectionServiceV1.newInstance())),
                access.grpc(),
                access.loopbackOnly() ? ApiServer.BindScope.LOOPBACK : ApiServer.BindScope.CONTROL_AND_LOOPBACK,
                handshakeInterval);
    }
}
