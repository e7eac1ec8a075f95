package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerRejectionReason;
import io.quorumlb.consensus.model.RejectedPeer;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * Rejects every call to the Raft port except Raft's own server protocol from authenticated nodes. Ratis also exposes
 * its client and admin services on this port, and one such call could delete a node's log and snapshots or append an
 * entry that stops every node. Calls to the {@link BridgedServices} pass.
 */
final class RaftPortAuthenticator implements GrpcServices.Customizer, ServerInterceptor {
    private static final Status NOT_RAFT =
            Status.PERMISSION_DENIED.withDescription("this port serves only Raft peers: use the node's API");

    /**
     * Ratis does not check the addressee: a replacement would acknowledge entries and vote on behalf of its
     * predecessor.
     */
    private static final Status OTHER_PEER =
            Status.UNAVAILABLE.withDescription("a different Raft peer now runs at this address");

    private static final Status EMPTY_LOG = Status.UNAVAILABLE.withDescription(
            "this node's Raft log is empty, and the node could not verify that it has never had another");

    private static final Status UNTRUSTED =
            Status.UNAVAILABLE.withDescription("the connection's CA is no longer trusted");

    /** A peer has a few long-lived calls, plus short ones during elections. */
    private static final int CALLS_PER_CONNECTION_MAX = 128;

    /** A client that resets this many streams is attempting a denial of service. */
    private static final int RESETS_MAX = 2_000;

    private static final int RESETS_SECONDS = 10;

    private final String cluster;
    private final ByteString group;
    private final ByteString self;
    private final Optional<RaftTls> tls;
    private final Function<String, PeerStatus> peers;
    private final Predicate<String> respondsTo;
    private final Consumer<RejectedPeer> rejectionListener;
    private final LongAdder rejected = new LongAdder();
    private final BridgedServices bridged = new BridgedServices();

    /**
     * Creates the authenticator for one port.
     *
     * @param settings the settings of the Raft group behind the port
     * @param tls the TLS configuration; empty for plain text only
     * @param peers returns the current status of a peer ID
     * @param respondsTo tells whether the server may process a message from the named node; may block
     * @param rejectionListener receives each rejection
     */
    RaftPortAuthenticator(
            RaftSettings settings,
            Optional<RaftTls> tls,
            Function<String, PeerStatus> peers,
            Predicate<String> respondsTo,
            Consumer<RejectedPeer> rejectionListener) {
        this.cluster = settings.clusterId();
        this.group = RatisServers.groupId(settings).toByteString();
        this.self = PeerIds.of(settings).toByteString();
        this.tls = tls;
        this.peers = peers;
        this.respondsTo = respondsTo;
        this.rejectionListener = rejectionListener;
    }

    BridgedServices bridged() {
        return bridged;
    }

    /** Returns the number of rejected calls and connections. */
    long rejectedCount() {
        return rejected.sum();
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        return RaftConnections.limit(
                        builder,
                        tls.isPresent()
                                ? new TlsOrPlainText(tls.get(), this::reject)
                                : InternalProtocolNegotiators.serverPlaintext())
                .intercept(this)
                .fallbackHandlerRegistry(bridged)
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                .maxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (BridgedServices.isBridged(call.getMethodDescriptor())) {
            return next.startCall(call, headers);
        }
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            reject(
                    call,
                    PeerRejectionReason.FOREIGN_CALL,
                    NOT_RAFT,
                    "the caller invoked %s".formatted(call.getMethodDescriptor().getFullMethodName()));
            return new ServerCall.Listener<>() {};
        }
        return new PeerCallListener<>(certifiedNode(call), call, next.startCall(call, headers));
    }

    /**
     * Returns the node ID in the connection's certificate, or "" if the certificate belongs to no node. Returns empty
     * for a plain-text connection, which the port accepted on purpose.
     */
    private Optional<String> certifiedNode(ServerCall<?, ?> call) {
        return tls.flatMap(secured -> Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                .map(session -> secured.name().apply(session).map(NodeId::value).orElse("")));
    }

    private boolean isTrusted(ServerCall<?, ?> call) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return session == null || tls.orElseThrow().isTrusted().test(session);
    }

    private void reject(ServerCall<?, ?> call, PeerRejectionReason reason, Status status, String message) {
        reject(new RejectedPeer(
                reason, "raft", String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)), message));
        call.close(status, new Metadata());
    }

    private void reject(RejectedPeer peer) {
        rejected.increment();
        rejectionListener.accept(peer);
    }

    /**
     * Passes only messages that are for this cluster's Raft group and from the node named in the connection's
     * certificate. Each message is checked, because a stream can outlive its sender's membership.
     */
    private final class PeerCallListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Optional<String> certified;
        private final ServerCall<Q, ?> call;
        private boolean ended;

        PeerCallListener(Optional<String> certified, ServerCall<Q, ?> call, ServerCall.Listener<Q> next) {
            super(next);
            this.certified = certified;
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (ended) {
                return;
            }
            RaftRpcRequestProto request = request(message);
            String sender = PeerIds.nodeName(request.getRequestorId().toStringUtf8());
            PeerStatus status = peers.apply(request.getRequestorId().toStringUtf8());
            // A replaced leader keeps its streams until it has transferred leadership.
            Optional<String> other = (status == PeerStatus.PARTICIPANT ? certified : certifiedNode(call))
                    .filter(node -> node.isEmpty() || !node.equals(sender));
            if (!isTrusted(call)) {
                // Expected during the replacement of a CA, so it is not reported.
                ended = true;
                call.close(UNTRUSTED, new Metadata());
            } else if (other.isPresent()) {
                end(
                        PeerRejectionReason.IMPOSTOR,
                        "the caller claims to be node '%s', but its certificate is for %s"
                                .formatted(
                                        sender,
                                        other.get().isEmpty() ? "no known node" : "node '%s'".formatted(other.get())));
            } else if (request.hasRaftGroupId()
                    && !request.getRaftGroupId().getId().equals(group)) {
                end(PeerRejectionReason.OTHER_CLUSTER, RejectedPeer.otherLogMessage(sender, cluster));
            } else if (hasLeft(status, sender) && !isPreVote(message)) {
                end(PeerRejectionReason.UNLISTED, "node '%s' was removed or replaced".formatted(sender));
            } else if (!request.getReplyId().isEmpty() && !request.getReplyId().equals(self)) {
                // Expected while a replacement runs at the address of its predecessor, so it is not reported.
                ended = true;
                call.close(OTHER_PEER, new Metadata());
            } else if (!respondsTo.test(sender)) {
                ended = true;
                call.close(EMPTY_LOG, new Metadata());
            } else {
                super.onMessage(message);
            }
        }

        private boolean hasLeft(PeerStatus status, String sender) {
            return switch (status) {
                case MEMBER, PARTICIPANT -> false;
                case REMOVED -> true;
                case UNKNOWN ->
                    certified.isPresent() && !tls.orElseThrow().isListed().test(sender);
            };
        }

        /** Ratis denies a removed node's pre-vote without changing any state, and its reply stops that node. */
        private static boolean isPreVote(Object message) {
            return message instanceof RequestVoteRequestProto vote && vote.getPreVote();
        }

        private void end(PeerRejectionReason reason, String description) {
            ended = true;
            reject(call, reason, Status.PERMISSION_DENIED.withDescription(description), description);
        }

        @Override
        public void onHalfClose() {
            if (!ended) {
                super.onHalfClose();
            }
        }

        private static RaftRpcRequestProto request(Object message) {
            return switch (message) {
                case AppendEntriesRequestProto append -> append.getServerRequest();
                case RequestVoteRequestProto vote -> vote.getServerRequest();
                case ReadIndexRequestProto index -> index.getServerRequest();
                case StartLeaderElectionRequestProto election -> election.getServerRequest();
                case InstallSnapshotRequestProto snapshot -> snapshot.getServerRequest();
                // An unknown message has no sender and is rejected.
                default -> RaftRpcRequestProto.getDefaultInstance();
            };
        }
    }
}
