package io.quorumlb.node.peer;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.proto.v1.GetMembershipRequest;
import io.quorumlb.proto.v1.GetMembershipResponse;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges {@link RestoreBallot} votes on the peer port, before a restored node opens its Raft log. */
public final class RestoreRendezvous implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreRendezvous.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final int REQUEST_BYTES_MAX = 4 << 10;

    private final NodeSettings settings;
    private final SortedMap<NodeId, InetSocketAddress> addresses;
    private final PeerAccess access;
    private final RestoreBallot ballot;
    private final Server server;

    /**
     * Starts listening on this node's peer port.
     *
     * @param backup identifies the restored backup
     * @param addresses peer ports of all configured nodes, including this one
     * @throws IOException if the port cannot be opened
     */
    public RestoreRendezvous(
            NodeSettings settings, String backup, SortedMap<NodeId, InetSocketAddress> addresses, PeerAccess access)
            throws IOException {
        this.settings = settings;
        this.addresses = addresses;
        this.access = access;
        String nonce = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
        this.ballot = new RestoreBallot(settings.self(), backup, nonce, addresses.size());
        var service = new VoteService(new PeerAuthenticator(() -> settings, new PeerStatistics(_ -> {})), ballot);
        this.server = NettyServerBuilder.forAddress(
                        Objects.requireNonNull(addresses.get(settings.self())), access.serverCredentials())
                .maxInboundMessageSize(REQUEST_BYTES_MAX)
                .addService(PeerAccess.withCallerIdentity(service))
                .build()
                .start();
    }

    /** Queries the other nodes once and returns the cluster's identity; empty until a majority has agreed on one. */
    public Optional<String> poll() {
        SortedMap<NodeId, GetMembershipResponse> responses = new TreeMap<>();
        addresses.forEach((node, address) -> {
            if (!node.equals(settings.self())) {
                query(node, address).ifPresent(response -> responses.put(node, response));
            }
        });
        return ballot.count(responses);
    }

    private Optional<GetMembershipResponse> query(NodeId node, InetSocketAddress address) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(address, access.channelCredentials(node))
                .build();
        try {
            return Optional.of(PeerServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(CALL_TIMEOUT)
                    .getMembership(GetMembershipRequest.newBuilder()
                            .setCaller(PeerAuthenticator.caller(settings))
                            .build()));
        } catch (StatusRuntimeException e) {
            LOG.debug("no vote from node {}", node, e);
            return Optional.empty();
        } finally {
            channel.shutdownNow();
        }
    }

    /** Releases the peer port. */
    @Override
    public void close() {
        try {
            server.shutdownNow().awaitTermination();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class VoteService extends PeerServiceGrpc.PeerServiceImplBase {
        private final PeerAuthenticator authenticator;
        private final RestoreBallot ballot;

        VoteService(PeerAuthenticator authenticator, RestoreBallot ballot) {
            this.authenticator = authenticator;
            this.ballot = ballot;
        }

        @Override
        public void getMembership(GetMembershipRequest request, StreamObserver<GetMembershipResponse> response) {
            try {
                authenticator.authenticateNonMember(request.getCaller());
                response.onNext(ballot.response());
                response.onCompleted();
            } catch (StatusRuntimeException e) {
                response.onError(e);
            }
        }
    }
}
