package io.quorumlb.node.api;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.stub.MetadataUtils;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.access.ClientAccess;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.node.connection.TestChannels;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.http.AuthenticatedMetrics;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.HttpLimits;
import io.quorumlb.node.http.LocalEndpoint;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.node.peer.FakeSourceNatTable;
import io.quorumlb.node.peer.PeerEndpoint;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.tls.RenewalStore;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.node.webui.WebUi;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.GetMembershipResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.ProbeAddressesResponse;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** A node on loopback that serves both ports over TLS and requires authentication. */
public final class SecuredNode implements AutoCloseable {
    public final FakeSourceNatTable connections = new FakeSourceNatTable();

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    final StandaloneNode inner;
    private final ClientAccess access;
    private final ServerServiceDefinition guarded;
    private final ApiServer grpc;
    private final HttpEndpoint json;
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Leads alone. */
    public SecuredNode(AccessSettings settings) throws IOException {
        this(settings, TestStates.latest());
    }

    /** Leads alone, from one of the {@link TestStates}. */
    public SecuredNode(AccessSettings settings, ClusterState initial) throws IOException {
        this(settings, StandaloneNode.leading(initial), (_, _) -> {});
    }

    /** Returns one of three nodes, which has a pool and no leader. */
    public static SecuredNode withoutLeader(AccessSettings settings) throws IOException {
        var inner = StandaloneNode.ofThree(new Leadership.Searching(1), new TreeMap<>());
        var _ = inner.commit(
                new Command.CreatePool(TestObjects.pool(0, "web", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        Await.until("the pool is applied", () -> inner.watch.current().cluster().revision() == 1);
        return new SecuredNode(settings, inner, (_, _) -> {});
    }

    /** Takes what peers say. */
    SecuredNode(AccessSettings settings, StandaloneNode inner, BiConsumer<NodeId, GossipMessage> gossip)
            throws IOException {
        this.inner = inner;
        access = ClientAccess.open(settings, StandaloneNode.N1, _ -> {}, RenewalStore.NONE);
        var control = new ControlEndpoint(
                inner.watch,
                inner.log,
                inner.links,
                inner.journal,
                ReportedRevision.inMemory(),
                inner.reporter,
                _ -> NodeTrace.getDefaultInstance(),
                access::rejectedCalls,
                Examination::getDefaultInstance,
                System::nanoTime,
                LinkProbe.NONE,
                connections,
                CertificateInstaller.NONE,
                _ -> {},
                new SecureRandom());
        guarded = access.guarded(control);
        grpc = ApiServer.start(
                new ApiServer.Addresses(InetAddress.ofLiteral("127.0.0.4"), 0, 0),
                new ApiServer.ClientConfig(
                        List.of(guarded, access.guarded(ProtoReflectionServiceV1.newInstance())),
                        access.grpc(),
                        ApiServer.BindScope.LOOPBACK),
                new ApiServer.PeerConfig(
                        new PeerEndpoint(
                                () -> inner.watch.current().settings(),
                                gossip,
                                inner.log,
                                inner.links.relayCalls(),
                                _ -> NodeCounters.getDefaultInstance(),
                                TrafficReporter.NONE,
                                _ -> NodeTrace.getDefaultInstance(),
                                _ -> NodeProbes.getDefaultInstance(),
                                access::rejectedCalls,
                                Examination::getDefaultInstance,
                                GetMembershipResponse::getDefaultInstance,
                                new PeerStatistics(_ -> {}),
                                (_, response) -> response.onCompleted(),
                                SourceNatTable.NONE,
                                _ -> ProbeAddressesResponse.getDefaultInstance(),
                                CertificateInstaller.NONE),
                        InsecureServerCredentials.create()),
                inner.watch,
                NodeState::ready);
        json = HttpEndpoint.start(
                new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                0,
                new AuthenticatedMetrics(
                        () -> "quorumlb_up 1\n",
                        request -> access.authenticatePage(
                                request.path(), request.header("Authorization"), request.session(), request.from()),
                        new WebUi(new JsonGateway(
                                guarded, new HostNames(new TreeSet<>(), HostNames.UnknownNames.REJECTED)))),
                access.tls(),
                HttpLimits.DEFAULT);
    }

    /** Returns the configuration that the node has now. */
    public Model configured() {
        return inner.watch.current().cluster().model();
    }

    /** What it has refused. */
    List<AuditRecord> refused() {
        return access.rejectedCalls();
    }

    /** Serves administrators of this machine as well. */
    public LocalEndpoint local(Path socket) throws IOException {
        return LocalEndpoint.start(
                socket,
                "quorumlb",
                new JsonGateway(guarded, new HostNames(new TreeSet<>(), HostNames.UnknownNames.REJECTED)),
                HttpLimits.DEFAULT);
    }

    public int apiPort() {
        return grpc.apiPort();
    }

    int peerPort() {
        return grpc.peerPort();
    }

    /** Returns the port of HTTP and JSON. */
    public int jsonPort() {
        return json.listening().getFirst().getPort();
    }

    /** Returns a connection to the port of gRPC, closed with the node. */
    public ManagedChannel channel(ChannelCredentials credentials) {
        ManagedChannel channel = TestChannels.to(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), grpc.apiPort()), credentials)
                .overrideAuthority("127.0.0.1")
                .build();
        channels.add(channel);
        return channel;
    }

    /** Returns the API for who shows this certificate. */
    public ControlServiceGrpc.ControlServiceBlockingStub api(TlsChannelCredentials.Builder credentials) {
        return ControlServiceGrpc.newBlockingStub(channel(credentials.build())).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    /** Returns the API for who has this token. */
    public ControlServiceGrpc.ControlServiceBlockingStub api(TlsChannelCredentials.Builder credentials, String token) {
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Bearer " + token);
        return api(credentials).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Sets the node's share of the traffic. */
    public void reportTraffic(TrafficReporter reporter) {
        inner.traffic = reporter;
    }

    /** Returns the applied state. */
    public ClusterState cluster() {
        return inner.watch.current().cluster();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        json.close();
        grpc.close();
        access.close();
        inner.close();
    }
}
