package io.quorumlb.node.api;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.quorumlb.node.api.error.ErrorDetailSchema;
import io.quorumlb.node.connection.BoundedRequests;
import io.quorumlb.node.connection.CallThreads;
import io.quorumlb.node.connection.EventLoops;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.PeerAccess;
import io.quorumlb.node.peer.PeerEndpoint;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.quota.ConnectionLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A node's gRPC servers. The control service, with health and reflection, listens on the control address and on
 * loopback; the peer service listens on the control address only. Each call but gossip runs on its own thread, and peers and
 * clients share no threads.
 */
public final class ApiServer implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final int CALLS_PER_CONNECTION_MAX = 128;
    private static final Duration STOP_MAX = Duration.ofSeconds(1);
    private static final ConnectionLimits CLIENTS = new ConnectionLimits(512, 128);

    /** Limit on the bytes that a port buffers for calls that have not been processed yet. */
    private static final long STREAM_BYTES_MAX = 64 << 20;

    /** Flow control window: the unread bytes that a connection may send. */
    private static final int UNREAD_BYTES_MAX = 256 << 10;

    /** Limit on stream resets per 10 s, against rapid-reset attacks. */
    private static final int RESETS_MAX = 2_000;

    private final ExecutorService calls = CallThreads.open("call-");
    private final ExecutorService peerCalls = CallThreads.open("peer-call-");
    private final EventLoops clientLoops = new EventLoops("client-io-", 2);
    private final EventLoops peerLoops = new EventLoops("peer-io-", 2);
    private final HealthStatusManager health = new HealthStatusManager();
    private final HealthStatusManager liveness = new HealthStatusManager();
    private final List<Server> servers = new ArrayList<>();
    private List<ServerServiceDefinition> peerServices = List.of();
    private Runnable stopReadiness = () -> {};
    private ServingStatus status = ServingStatus.UNKNOWN;

    /**
     * The listen addresses.
     *
     * @param control the node's address on the control network
     * @param api port of the control service
     * @param peer port of the peer service
     */
    public record Addresses(InetAddress control, int api, int peer) {}

    /** The addresses on which the control service listens. */
    public enum BindScope {
        /** The node's address on the control network, and loopback. */
        CONTROL_AND_LOOPBACK,
        /** Loopback only. */
        LOOPBACK
    }

    /**
     * The configuration of the client port.
     *
     * @param services the control service and reflection, wrapped in access control if it is enabled
     * @param credentials TLS or plaintext
     * @param bindScope the addresses to listen on
     * @param handshakeInterval the time between two TLS handshakes; empty to start all at once
     */
    public record ClientConfig(
            List<ServerServiceDefinition> services,
            ServerCredentials credentials,
            BindScope bindScope,
            Optional<Supplier<Duration>> handshakeInterval) {
        /** Creates the configuration of a port that does not pace its handshakes. */
        public ClientConfig(
                List<ServerServiceDefinition> services, ServerCredentials credentials, BindScope bindScope) {
            this(services, credentials, bindScope, Optional.empty());
        }
    }

    /**
     * The configuration of the peer port.
     *
     * @param service the peer service
     * @param credentials TLS, plaintext or both
     */
    public record PeerConfig(PeerEndpoint service, ServerCredentials credentials) {}

    private ApiServer() {}

    /**
     * Starts the servers.
     *
     * @param watch the node's state
     * @param ready evaluated on the loop's thread for each new state; the health service reports SERVING while it holds
     * @throws IOException naming the address and port that could not be bound; all servers are closed in that case
     */
    public static ApiServer start(
            Addresses addresses, ClientConfig clients, PeerConfig peers, StateWatch watch, Predicate<NodeState> ready)
            throws IOException {
        ApiServer server = new ApiServer();
        try {
            server.listen(addresses, clients, peers);
        } catch (IOException e) {
            server.close();
            throw e;
        }
        server.stopReadiness = watch.listen(state -> server.setServing(ready.test(state)));
        return server;
    }

    /** Returns the services of the peer port, with their authentication and request limits. */
    public List<ServerServiceDefinition> peerServices() {
        return peerServices;
    }

    /** Returns the port of the peer service. */
    public int peerPort() {
        return servers.getFirst().getPort();
    }

    /** Returns the port of the control service on its first address. */
    public int apiPort() {
        return servers.get(1).getPort();
    }

    private void listen(Addresses addresses, ClientConfig clients, PeerConfig peers) throws IOException {
        var peerRequests = new BoundedRequests();
        peerServices = List.of(
                peerRequests.of(PeerAccess.withCallerIdentity(peers.service())),
                // Peers use this health service as a liveness check, independent of readiness.
                peerRequests.of(liveness.getHealthService().bindService()));
        open(
                addresses.control(),
                addresses.peer(),
                peers.credentials(),
                builder -> peerLoops
                        .bootstrap(builder, ConnectionLimits.PEERS, STREAM_BYTES_MAX)
                        .directExecutor()
                        .callExecutor(new PeerCallExecutors())
                        // A fixed window spares each message the HTTP/2 ping that estimates the bandwidth.
                        .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                        .maxInboundMessageSize(PeerEndpoint.MESSAGE_BYTES_MAX)
                        // Keepalives clean up the streams of a partitioned peer.
                        .keepAliveTime(2, TimeUnit.SECONDS)
                        .keepAliveTimeout(2, TimeUnit.SECONDS)
                        .addServices(peerServices));
        LinkedHashSet<InetAddress> apiAddresses = new LinkedHashSet<>(
                switch (clients.bindScope()) {
                    case CONTROL_AND_LOOPBACK -> List.of(addresses.control(), LOOPBACK);
                    case LOOPBACK -> List.of(LOOPBACK);
                });
        var clientRequests = new BoundedRequests();
        for (InetAddress address : apiAddresses) {
            open(
                    address,
                    addresses.api(),
                    clients.credentials(),
                    builder -> clientLoops
                            .bootstrap(builder, CLIENTS, STREAM_BYTES_MAX, clients.handshakeInterval())
                            .executor(CallThreads.forGrpc(calls))
                            .flowControlWindow(UNREAD_BYTES_MAX)
                            .keepAliveTime(30, TimeUnit.SECONDS)
                            // The client reconnects on its next call.
                            .maxConnectionIdle(5, TimeUnit.MINUTES)
                            .addServices(clients.services().stream()
                                    .map(clientRequests::of)
                                    .map(ErrorDetailSchema::addTo)
                                    .toList())
                            .addService(
                                    clientRequests.of(health.getHealthService().bindService())));
        }
    }

    /** Delivers gossip on the I/O thread, and gives every other peer call its own thread. */
    private final class PeerCallExecutors implements ServerCallExecutorSupplier {
        @Override
        public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
            return PeerEndpoint.neverBlocks(call.getMethodDescriptor())
                    ? Runnable::run
                    : CallThreads.forGrpc(peerCalls);
        }
    }

    private void open(
            InetAddress address, int port, ServerCredentials credentials, UnaryOperator<NettyServerBuilder> services)
            throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(address, port), credentials)
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                .maxRstFramesPerWindow(RESETS_MAX, 10)
                .handshakeTimeout(10, TimeUnit.SECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
        try {
            servers.add(services.apply(builder).build().start());
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on %s:%d: %s; free the port or configure another"
                            .formatted(address.getHostAddress(), port, rootCauseMessage(e)),
                    e);
        }
    }

    private static String rootCauseMessage(IOException e) {
        String reason = String.valueOf(e.getMessage());
        for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            reason = String.valueOf(cause.getMessage());
        }
        return reason;
    }

    private void setServing(boolean serving) {
        ServingStatus now = serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        if (now != status) {
            status = now;
            health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, now);
            health.setStatus(ControlServiceGrpc.SERVICE_NAME, now);
        }
    }

    /** Stops listening, and cancels the calls that are still running after 1 s. */
    @Override
    public void close() {
        stopReadiness.run();
        servers.forEach(Server::shutdown);
        long end = System.nanoTime() + STOP_MAX.toNanos();
        try {
            for (Server server : servers) {
                if (!server.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    server.shutdownNow().awaitTermination();
                }
            }
        } catch (InterruptedException _) {
            servers.forEach(Server::shutdownNow);
            Thread.currentThread().interrupt();
        }
        calls.shutdownNow();
        peerCalls.shutdownNow();
        awaitCalls();
        clientLoops.close();
        peerLoops.close();
    }

    /** Lets the interrupted calls end first, because a response to a stopped event loop would never be released. */
    private void awaitCalls() {
        try {
            boolean _ = calls.awaitTermination(STOP_MAX.toNanos(), TimeUnit.NANOSECONDS)
                    && peerCalls.awaitTermination(STOP_MAX.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
