package io.quorumlb.node.peer;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.proto.v1.GetMembershipRequest;
import io.quorumlb.proto.v1.GetMembershipResponse;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Queries the other nodes for the cluster membership, for a node that has no Raft log yet. */
public final class MembershipQuery {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private MembershipQuery() {}

    /**
     * The membership reported by one node.
     *
     * @param identity distinguishes the cluster from others with the same name; empty if it was bootstrapped without
     *     state
     * @param nodes the nodes by ID
     * @param caughtUp true if the node has a leader and has caught up with the Raft log; otherwise its data may be
     *     stale
     */
    public record Result(String identity, SortedMap<NodeId, ClusterNode> nodes, boolean caughtUp) {}

    /**
     * Returns the membership from the node with the longest Raft log; empty if no node responds or no membership was
     * ever committed.
     *
     * @param settings the identity of this node
     * @param addresses the peer addresses of all nodes; this node's own address is skipped
     * @param credentials the channel credentials for each node
     */
    public static Optional<Result> query(
            NodeSettings settings,
            SortedMap<NodeId, InetSocketAddress> addresses,
            Function<NodeId, ChannelCredentials> credentials)
            throws InterruptedException {
        return queryAny(settings, addresses, credentials)
                .filter(result -> !result.nodes().isEmpty());
    }

    /**
     * Like {@link #query}, but empty only if no node responds. The result lists no nodes if none of the responding nodes
     * has a committed membership.
     */
    public static Optional<Result> queryAny(
            NodeSettings settings,
            SortedMap<NodeId, InetSocketAddress> addresses,
            Function<NodeId, ChannelCredentials> credentials)
            throws InterruptedException {
        List<ManagedChannel> channels = new ArrayList<>();
        List<Future<GetMembershipResponse>> responses = new ArrayList<>();
        var request = GetMembershipRequest.newBuilder()
                .setCaller(PeerAuthenticator.caller(settings))
                .build();
        try {
            addresses.forEach((node, address) -> {
                if (!node.equals(settings.self())) {
                    ManagedChannel channel = NettyChannelBuilder.forAddress(address, credentials.apply(node))
                            .disableRetry()
                            .build();
                    channels.add(channel);
                    responses.add(PeerServiceGrpc.newFutureStub(channel)
                            .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .getMembership(request));
                }
            });
            Optional<GetMembershipResponse> latest = Optional.empty();
            for (var pending : responses) {
                latest = Stream.of(latest, await(pending))
                        .flatMap(Optional::stream)
                        .max(Comparator.comparing((GetMembershipResponse response) -> response.getNodesCount() > 0)
                                .thenComparingLong(GetMembershipResponse::getIndex));
            }
            return latest.map(response -> new Result(response.getIdentity(), nodes(response), response.getCaughtUp()));
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static Optional<GetMembershipResponse> await(Future<GetMembershipResponse> pending)
            throws InterruptedException {
        try {
            return Optional.of(pending.get());
        } catch (ExecutionException _) {
            return Optional.empty();
        }
    }

    private static SortedMap<NodeId, ClusterNode> nodes(GetMembershipResponse response) {
        SortedMap<NodeId, ClusterNode> nodes = new TreeMap<>();
        response.getNodesList().stream()
                .map(node -> NodesCodec.fromWire("nodes", node))
                .forEach(node -> nodes.put(node.id(), node));
        return nodes;
    }
}
