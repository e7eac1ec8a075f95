package io.quorumlb.node.peer;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.ChannelCredentials;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsChannelCredentials;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.consensus.raft.RaftTls;
import io.quorumlb.node.tls.CertificateSubject;
import io.quorumlb.node.tls.IdentityFiles;
import io.quorumlb.node.tls.RenewalStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transport security between nodes, for Raft and gossip: plain text, mutual TLS, or both during a migration. */
public final class PeerAccess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAccess.class);
    private static final String RAFT = "raft";
    private static final Context.Key<NodeId> CERTIFIED = Context.key("certified-node");
    private static final Context.Key<String> ADDRESS = Context.key("caller-address");

    private static final Context.Key<SSLSession> SESSION = Context.key("caller-session");

    private static final Context.Key<List<Runnable>> RESPONSE_CHECKS = Context.key("response-checks");

    private volatile Supplier<Map<NodeId, ClusterNode>> committed = Map::of;
    private volatile Supplier<Map<String, NodeId>> raftPeers = Map::of;
    private final Optional<PeerCredentials> files;
    private final Consumer<RejectedPeer> onRejected;
    private volatile SortedSet<NodeId> nodes;
    /** The nodes by Raft address. */
    private volatile SortedMap<String, NodeId> raftAddresses = Collections.unmodifiableSortedMap(new TreeMap<>());

    private PeerAccess(Optional<PeerCredentials> files, SortedSet<NodeId> nodes, Consumer<RejectedPeer> onRejected) {
        this.files = files;
        this.nodes = nodes;
        this.onRejected = onRejected;
    }

    /**
     * Sets up peer security, and logs a warning if it is plain text.
     *
     * @param settings empty for plain text
     * @param self this node, which the certificate must name
     * @param nodes the cluster's nodes, until {@link #setNodes} replaces them
     * @param expiryListener periodically receives the certificate's expiry; never called without TLS
     * @param onRejected receives peers with a missing or invalid certificate; called from many threads, must not block
     * @throws IOException if a file cannot be used; names the file and the reason
     */
    public static PeerAccess open(
            Optional<PeerSettings> settings,
            NodeId self,
            SortedSet<NodeId> nodes,
            Consumer<Instant> expiryListener,
            Consumer<RejectedPeer> onRejected,
            RenewalStore renewals)
            throws IOException {
        Optional<PeerCredentials> files = settings.isPresent()
                ? Optional.of(PeerCredentials.open(settings.get(), self, Instant::now, expiryListener, renewals))
                : Optional.empty();
        if (files.isEmpty()) {
            LOG.warn(
                    "traffic between nodes is plain text, and any client that reaches the raft and peer ports is trusted as a node: "
                            + "the configuration has no 'peers' section");
        }
        return new PeerAccess(files, Collections.unmodifiableSortedSet(new TreeSet<>(nodes)), onRejected);
    }

    /** Returns this node's stage in the migration to TLS. */
    public PeerTls tls() {
        return files.map(PeerCredentials::tls).orElse(PeerTls.OFF);
    }

    /** Returns the secret files that are world-readable. */
    public List<Path> readableSecrets() {
        return files.map(PeerCredentials::worldReadable).orElseGet(List::of);
    }

    /**
     * Returns the TLS settings of the Raft port; empty for plain text.
     *
     * @param addresses the nodes' Raft addresses, {@code host:port}
     */
    public Optional<RaftTls> raftTls(SortedMap<NodeId, String> addresses) {
        setNodes(addresses);
        return files.map(loaded -> new RaftTls(
                loaded.tls(),
                loaded.key(),
                trust(
                        loaded,
                        engine -> Optional.ofNullable(raftAddresses.get(address(engine)))
                                .or(() -> Optional.ofNullable(raftPeers.get().get(address(engine)))),
                        RAFT),
                session -> certified(session).filter(node -> isCurrentHost(session, node)),
                name -> nodes.stream().anyMatch(node -> node.value().equals(name)),
                TrustedConnections::isTrusted));
    }

    /**
     * Makes the Raft port reject {@link ReplacedHosts}. The supplier returns the committed nodes, or none while they
     * may be stale.
     */
    public void rejectReplacedHosts(Supplier<Map<NodeId, ClusterNode>> committedNodes) {
        committed = committedNodes;
    }

    /**
     * Also permits Raft connections to and from these nodes, by address. Raft may need a removed node's vote to take it
     * out of its configuration.
     */
    public void acceptRaftPeers(Supplier<Map<String, NodeId>> configured) {
        raftPeers = configured;
    }

    private boolean isCurrentHost(SSLSession session, NodeId node) {
        return certificate(session)
                .flatMap(presented -> ReplacedHosts.rejectionReason(presented, node, committed.get()))
                .isEmpty();
    }

    /** Returns the certificate of the current call's connection; empty in plain text. */
    public static Optional<X509Certificate> callerCertificate() {
        return Optional.ofNullable(SESSION.get()).flatMap(PeerAccess::certificate);
    }

    /** Returns false if the CA of the current call's connection is no longer trusted. */
    static boolean isCallerTrusted() {
        SSLSession session = SESSION.get();
        return session == null || TrustedConnections.isTrusted(session);
    }

    private static Optional<X509Certificate> certificate(SSLSession session) {
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate certificate
                    ? Optional.of(certificate)
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    /** Replaces the cluster's nodes and their Raft addresses, {@code host:port}. */
    public void setNodes(SortedMap<NodeId, String> addresses) {
        SortedMap<String, NodeId> byAddress = new TreeMap<>();
        addresses.forEach((node, address) -> byAddress.put(address, node));
        raftAddresses = Collections.unmodifiableSortedMap(byAddress);
        nodes = Collections.unmodifiableSortedSet(new TreeSet<>(addresses.keySet()));
    }

    private PeerTrustManager trust(
            PeerCredentials loaded, Function<SSLEngine, Optional<NodeId>> expectedPeer, String port) {
        return new PeerTrustManager(
                loaded::current, loaded.connections(), membershipCheck(port), expectedPeer, port, onRejected);
    }

    /**
     * Returns the membership check of a port. The Raft port accepts only members and Raft peers. The peer port
     * also accepts a node that is not a member yet, which may only query the membership there.
     */
    private Function<NodeId, String> membershipCheck(String port) {
        return port.equals(RAFT)
                ? node -> nodes.contains(node) || raftPeers.get().containsValue(node)
                        ? ""
                        : "which is not among the nodes %s".formatted(nodes)
                : _ -> "";
    }

    private static String address(SSLEngine engine) {
        return engine.getPeerHost() + ":" + engine.getPeerPort();
    }

    /** Returns the credentials for connecting to another node's peer port. */
    public ChannelCredentials channelCredentials(NodeId peer) {
        return files.filter(loaded -> loaded.tls().connectsWithTls())
                .map(loaded -> TlsChannelCredentials.newBuilder()
                        .keyManager(loaded.key())
                        .trustManager(trust(loaded, _ -> Optional.of(peer), "peer"))
                        .build())
                .orElseGet(InsecureChannelCredentials::create);
    }

    /** Returns the server credentials of this node's peer port. */
    public ServerCredentials serverCredentials() {
        return files.map(loaded -> TlsOrPlainText.credentials(
                        loaded.tls(), loaded.key(), trust(loaded, _ -> Optional.empty(), "peer"), onRejected))
                .orElseGet(InsecureServerCredentials::create);
    }

    /** Wraps the service so that {@link #certifiedCaller} and {@link #callerAddress} work during its calls. */
    public static ServerServiceDefinition withCallerIdentity(BindableService service) {
        return ServerInterceptors.intercept(service, new CallerIdentityInterceptor());
    }

    /** Runs a check before each response of the current call. The handler's {@code onNext} throws its exception. */
    static void beforeEachResponse(Runnable check) {
        RESPONSE_CHECKS.get().add(check);
    }

    /** Returns the node named in the current call's client certificate; empty in plain text. */
    public static Optional<NodeId> certifiedCaller() {
        return Optional.ofNullable(CERTIFIED.get());
    }

    /** Returns the current call's remote address, {@code host:port}. */
    public static String callerAddress() {
        return Optional.ofNullable(ADDRESS.get()).orElse("");
    }

    private static Optional<NodeId> certified(SSLSession session) {
        try {
            return certificate(session).map(CertificateSubject::node);
        } catch (IllegalArgumentException _) {
            // The handshake has already rejected certificates that name no node.
            return Optional.empty();
        }
    }

    /** Returns the certificate, key and CAs; empty without TLS. */
    public Optional<IdentityFiles> identity() {
        return files.map(PeerCredentials::identity);
    }

    /** Stops polling the files. Open connections are not affected. */
    @Override
    public void close() {
        files.ifPresent(PeerCredentials::close);
    }

    private static final class CallerIdentityInterceptor implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            Attributes connection = call.getAttributes();
            List<Runnable> checks = new CopyOnWriteArrayList<>();
            var checked = new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendMessage(R message) {
                    checks.forEach(Runnable::run);
                    super.sendMessage(message);
                }
            };
            Context caller = Context.current()
                    .withValue(RESPONSE_CHECKS, checks)
                    .withValue(ADDRESS, String.valueOf(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
            Context named = Optional.ofNullable(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                    .flatMap(session ->
                            certified(session).map(node -> caller.withValues(CERTIFIED, node, SESSION, session)))
                    .orElse(caller);
            return Contexts.interceptCall(named, checked, headers, next);
        }
    }
}
