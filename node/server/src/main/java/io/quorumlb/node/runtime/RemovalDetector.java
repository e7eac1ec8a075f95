package io.quorumlb.node.runtime;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.linux.system.BootTime;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.MembershipQuery;
import io.quorumlb.node.peer.PeerAccess;
import io.quorumlb.node.state.StateWatch;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Detects that the node was removed or replaced while it was down. Its own Raft log has no such entry and it cannot win
 * an election, so it would otherwise keep running on stale state.
 */
final class RemovalDetector implements AutoCloseable {
    private static final int PERIOD_SECONDS = 5;

    private final NodeConfiguration configuration;
    private final StateWatch watch;
    private final PeerAccess peers;
    private final Consumer<String> onRemoved;
    private final Thread thread;

    /**
     * Starts the detector.
     *
     * @param onRemoved called once, with the reason
     */
    RemovalDetector(NodeConfiguration configuration, StateWatch watch, PeerAccess peers, Consumer<String> onRemoved) {
        this.configuration = configuration;
        this.watch = watch;
        this.peers = peers;
        this.onRemoved = onRemoved;
        this.thread = Thread.ofPlatform().daemon().name("removal-watch").start(this::run);
    }

    private void run() {
        try {
            boolean suspected = false;
            while (true) {
                TimeUnit.SECONDS.sleep(1);
                NodeState state = watch.current();
                Optional<String> reason = state.log().isLeaderless() ? queryPeers(state) : Optional.empty();
                // A single response may come from a follower that has not yet applied this node's admission.
                if (reason.isPresent() && suspected) {
                    onRemoved.accept(reason.get());
                    return;
                }
                suspected = reason.isPresent();
                if (!suspected && state.log().frozen(new MonotonicTime(BootTime.nanos()))) {
                    TimeUnit.SECONDS.sleep(PERIOD_SECONDS - 1);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<String> queryPeers(NodeState state) throws InterruptedException {
        Optional<SortedMap<NodeId, ClusterNode>> nodes = MembershipQuery.query(
                        state.settings(),
                        configuration.peerAddresses(state.settings().membership()),
                        peers::channelCredentials)
                // A recovered or restored cluster has not removed this node: the operator decides which log to abandon.
                .filter(known -> known.identity().equals(state.settings().identity()))
                // After a restart of all nodes, peers that have not caught up may report an old membership.
                .filter(MembershipQuery.Result::caughtUp)
                .map(MembershipQuery.Result::nodes);
        return nodes.flatMap(known ->
                removalReason(known, state.settings().self(), state.settings().disk()));
    }

    /**
     * Returns the reason why the node must discard its Raft log; empty if it may keep it.
     *
     * @param nodes the cluster's membership
     * @param disk the ID of the node's Raft log directory
     */
    static Optional<String> removalReason(SortedMap<NodeId, ClusterNode> nodes, NodeId self, String disk) {
        ClusterNode known = nodes.get(self);
        if (known == null) {
            return Optional.of("the cluster (nodes %s) has removed node %s".formatted(nodes.keySet(), self));
        }
        return known.accepts(disk)
                ? Optional.empty()
                : Optional.of(
                        "node %s was replaced: it moves its Raft log aside and rejoins with a new one".formatted(self));
    }

    /**
     * Returns why the node must discard its Raft log according to its own state; empty if it need not. A node that has
     * not caught up cannot tell: while joining it replays entries from before its admission.
     */
    static Optional<String> removalReason(NodeState state) {
        SortedMap<NodeId, ClusterNode> nodes = state.cluster().nodes().members();
        if (!state.log().caughtUp() || nodes.isEmpty()) {
            return Optional.empty();
        }
        return nodes.containsKey(state.settings().self())
                ? removalReason(nodes, state.settings().self(), state.settings().disk())
                : Optional.of("this node was removed from the cluster");
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
