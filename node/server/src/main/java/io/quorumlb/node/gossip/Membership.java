package io.quorumlb.node.gossip;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Asks the others who belongs to the cluster, for a node that has no log to read it from. */
public final class Membership {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private Membership() {}

    /**
     * What a node has said.
     *
     * @param identity tells its cluster from others of its name; empty if it began with nothing
     * @param nodes by id
     * @param caughtUp it has a leader and has caught up with the log; after a restart it may say what was so long ago
     */
    public record Known(String identity, SortedMap<NodeId, ClusterNode> nodes, boolean caughtUp) {}

    /**
     * Returns the nodes as the one with the longest log has them; empty if nobody answers, or if that was never committed.
     *
     * @param settings who asks
     * @param addresses where the nodes' peer ports are; this node's own is not asked
     * @param credentials how this node connects to another one
     */
    public static Optional<Known> ask(
            NodeSettings settings,
            SortedMap<NodeId, InetSocketAddress> addresses,
            Function<NodeId, ChannelCredentials> credentials)
            throws InterruptedException {
        List<ManagedChannel> channels = new ArrayList<>();
        List<CompletableFuture<Optional<GetMembershipResponse>>> answers = new ArrayList<>();
        var request = GetMembershipRequest.newBuilder()
                .setCaller(Doorkeeper.caller(settings))
                .build();
        try {
            addresses.forEach((node, address) -> {
                if (!node.equals(settings.self())) {
                    ManagedChannel channel = NettyChannelBuilder.forAddress(address, credentials.apply(node))
                            .disableRetry()
                            .build();
                    channels.add(channel);
                    var answer = PeerAnswer.membership();
                    answers.add(answer.answer());
                    PeerServiceGrpc.newStub(channel)
                            .withDeadlineAfter(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                            .getMembership(request, answer);
                }
            });
            Optional<GetMembershipResponse> latest = Optional.empty();
            for (var answer : answers) {
                latest = Stream.of(latest, answer.get())
                        .flatMap(Optional::stream)
                        .filter(said -> said.getNodesCount() > 0)
                        .max(Comparator.comparingLong(GetMembershipResponse::getIndex));
            }
            return latest.map(said -> new Known(said.getIdentity(), nodes(said), said.getCaughtUp()));
        } catch (ExecutionException e) {
            throw new IllegalStateException("a question to a peer must not fail exceptionally", e);
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static SortedMap<NodeId, ClusterNode> nodes(GetMembershipResponse said) {
        SortedMap<NodeId, ClusterNode> nodes = new TreeMap<>();
        said.getNodesList().stream()
                .map(node -> NodesCodec.fromWire("nodes", node))
                .forEach(node -> nodes.put(node.id(), node));
        return nodes;
    }
}
