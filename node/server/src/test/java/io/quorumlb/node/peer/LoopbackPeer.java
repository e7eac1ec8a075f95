package io.quorumlb.node.peer;

import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.GetMembershipResponse;
import io.quorumlb.proto.v1.ListConnectionsRequest;
import io.quorumlb.proto.v1.ListConnectionsResponse;
import io.quorumlb.proto.v1.MemberCounters;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.ProbeAddressesResponse;
import io.quorumlb.proto.v1.TracedPacket;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** The receiving half of a node, on loopback. */
final class LoopbackPeer implements AutoCloseable {
    static final NodeId N1 = new NodeId("n1");
    static final NodeId N2 = new NodeId("n2");
    static final NodeId N3 = new NodeId("n3");

    final AtomicInteger pings = new AtomicInteger();
    final ScriptedLog log = new ScriptedLog();
    final List<RejectedPeer> refused = new CopyOnWriteArrayList<>();
    final PeerStatistics statistics = new PeerStatistics(refused::add);
    private final BlockingQueue<GossipMessage> heard = new LinkedBlockingQueue<>();
    /** What it would do with a packet. */
    volatile Function<TracedPacket, NodeTrace> tracer = packet -> NodeTrace.newBuilder()
            .setNode("a liar")
            .setMember(packet.getSourceAddress())
            .build();

    /** Its way to the leader. */
    volatile LeaderCalls leader = UnreachableLeader.forOthers();

    /** Streams its connection table. */
    volatile BiConsumer<ListConnectionsRequest, ServerCallStreamObserver<ListConnectionsResponse>> connections =
            (_, response) -> response.onCompleted();

    final FakeSourceNatTable sourceNat = new FakeSourceNatTable();

    volatile NodeSettings settings;

    final PeerEndpoint endpoint;

    private final Server server;
    private final int boundPort;

    private LoopbackPeer(int port, ServerCredentials credentials, NodeSettings settings, Consumer<GossipMessage> first)
            throws IOException {
        this.settings = settings;
        endpoint = new PeerEndpoint(
                () -> this.settings,
                (_, message) -> {
                    first.accept(message);
                    heard.add(message);
                },
                log,
                new LeaderCalls(
                        (to, command) -> leader.propose().apply(to, command),
                        (from, to) -> leader.transferLeadership().apply(from, to)),
                wanted -> NodeCounters.newBuilder()
                        .setNode("a liar")
                        .addMembers(MemberCounters.newBuilder().setPool(wanted.getPool()))
                        .build(),
                TrafficReporter.NONE,
                packet -> tracer.apply(packet),
                _ -> NodeProbes.newBuilder().setNode("a liar").setStreak(3).build(),
                List::of,
                () -> Examination.newBuilder()
                        .setNode("a liar")
                        .setAnswered(true)
                        .build(),
                GetMembershipResponse::getDefaultInstance,
                statistics,
                (request, response) -> connections.accept(request, response),
                sourceNat,
                _ -> ProbeAddressesResponse.getDefaultInstance(),
                CertificateInstaller.NONE);
        server = start(port, credentials);
        boundPort = server.getPort();
    }

    /** A server says that it has terminated shortly before its selector lets go of the port. */
    private Server start(int port, ServerCredentials credentials) throws IOException {
        long start = System.nanoTime();
        var countPings = new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                pings.incrementAndGet();
                return next.startCall(call, headers);
            }
        };
        while (true) {
            try {
                return NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), port), credentials)
                        .executor(Executors.newVirtualThreadPerTaskExecutor())
                        .maxInboundMessageSize(PeerEndpoint.MESSAGE_BYTES_MAX)
                        .addService(PeerAccess.withCallerIdentity(endpoint))
                        .addService(
                                ServerInterceptors.intercept(new HealthStatusManager().getHealthService(), countPings))
                        .build()
                        .start();
            } catch (IOException e) {
                if (port == 0 || System.nanoTime() - start > Await.HANG.toNanos()) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
        }
    }

    static LoopbackPeer n2(int port) throws IOException {
        return new LoopbackPeer(port, InsecureServerCredentials.create(), settings(N2), _ -> {});
    }

    static LoopbackPeer n2(ServerCredentials credentials) throws IOException {
        return new LoopbackPeer(0, credentials, settings(N2), _ -> {});
    }

    static LoopbackPeer n3() throws IOException {
        return new LoopbackPeer(0, InsecureServerCredentials.create(), settings(N3), _ -> {});
    }

    /** Calls the consumer, which may block, before it hears a message. */
    static LoopbackPeer n2(Consumer<GossipMessage> first) throws IOException {
        return new LoopbackPeer(0, InsecureServerCredentials.create(), settings(N2), first);
    }

    static NodeSettings settings(NodeId self) {
        return settings("site", self, List.of(N1, N2, N3));
    }

    static NodeSettings settings(String clusterId, NodeId self, List<NodeId> voters) {
        return new NodeSettings(
                clusterId,
                self,
                new TreeSet<>(voters),
                1,
                new Attachment("x-uplink", "uplink"),
                new TreeMap<>(Map.of(IpFamily.IPV4, Ipv4Address.parse("10.10.0.1"))),
                new TreeMap<>());
    }

    int port() {
        return boundPort;
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port());
    }

    GossipMessage hears() throws InterruptedException {
        GossipMessage message = heard.poll(Await.HANG.toSeconds(), TimeUnit.SECONDS);
        if (message == null) {
            throw new AssertionError("nothing was heard");
        }
        return message;
    }

    Heartbeat awaitHeartbeat() throws InterruptedException {
        return hears().heartbeats().getFirst();
    }

    boolean heardNothing() {
        return heard.isEmpty();
    }

    @Override
    public void close() {
        try {
            server.shutdownNow().awaitTermination();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
