package io.quorumlb.node.runtime;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogStats;
import io.quorumlb.consensus.raft.RaftStartException;
import io.quorumlb.consensus.raft.RatisLog;
import io.quorumlb.linux.system.BootTime;
import io.quorumlb.node.core.state.ClusterMembership;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.peer.PeerAccess;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.RaftPort;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's Raft log and its links to the other nodes. The log opens on a thread of its own, because that is the longest
 * part of a start.
 */
final class ClusterConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("node");

    final PeerLinks links;

    private final NodeContext node;
    private final PeerAccess peers;
    private final CompletableFuture<RatisLog> log = new CompletableFuture<>();
    private final CompletableFuture<Boolean> leaderFound = new CompletableFuture<>();
    private final RemovalDetector removal;

    /** Starts to open the log and the links. */
    ClusterConnection(NodeContext node, PeerAccess peers) {
        this.node = node;
        this.peers = peers;
        // The first read barrier opens a connection to every voter. The loop's own barrier then finds them open.
        var _ = leaderFound.thenCompose(_ -> log).thenComposeAsync(RatisLog::readBarrier);
        Thread.ofPlatform().daemon().name("raft-open").start(this::openLog);
        links = new PeerLinks(
                        node.settings,
                        node.configuration.peerAddresses(node.settings.membership()),
                        new RaftPort(
                                node.configuration.ports().raft(),
                                peer -> node.controller.state().settings().votesWith(peer),
                                node.controller::deliver),
                        peers::channelCredentials,
                        node.controller.peerStatistics(),
                        BootTime::nanos)
                .installingWhile(() -> isInstalling(node.controller.state()));
        removal = new RemovalDetector(node.configuration, node.controller.watch(), peers, node::stopAsRemoved);
    }

    private void openLog() {
        try {
            log.complete(RatisLog.open(
                    node.raft,
                    peers.raftTls(node.raft.peers()),
                    new FirstLogCheck(node, peers),
                    node.controller.peerStatistics()::recordRejection,
                    this::onLogEvent));
        } catch (RaftStartException | RuntimeException | Error e) {
            log.completeExceptionally(e);
        }
    }

    private void onLogEvent(LogEvent event) {
        if (event instanceof LogEvent.LeadershipChanged(Leadership.Following _)) {
            leaderFound.complete(true);
        }
        node.onLogEvent(event);
    }

    /** The leader commits the membership when all nodes have started. */
    private static boolean isInstalling(NodeState state) {
        return state.cluster().nodes().members().isEmpty();
    }

    /** Returns the log once it is open and has published its stored entries. */
    RatisLog awaitLog() throws InterruptedException, RaftStartException {
        RatisLog open;
        try {
            open = log.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RaftStartException cause) {
                throw cause;
            }
            throw new IllegalStateException("cannot open the Raft log", e);
        }
        try {
            open.shareReserve(node.configuration.data());
            LogDirectory.keepCopy(node.raft.groupDirectory());
        } catch (IOException e) {
            LOG.warn("cannot copy the ID of the Raft log directory; the next start tries again: {}", e.toString());
        }
        peers.acceptRaftPeers(open::configuredPeers);
        open.awaitReplay();
        peers.rejectReplacedHosts(() -> {
            NodeState state = node.controller.state();
            return state.log().caughtUp() && !state.log().isLeaderless()
                    ? state.cluster().nodes().members()
                    : Map.of();
        });
        return open;
    }

    /** Returns the metrics of the log; waits until it is open. */
    LogStats figures() {
        return log.join().figures();
    }

    /** Connects to the membership in the current state, which may be newer than that of the effect. */
    void connect() {
        ClusterMembership members = node.controller.state().settings().membership();
        peers.setNodes(node.configuration.raftAddresses(members));
        links.updatePeers(node.configuration.peerAddresses(members));
    }

    /** Also waits for a log that is still opening, and closes it. */
    @Override
    public void close() {
        removal.close();
        links.close();
        log.handle((open, _) -> Optional.ofNullable(open)).join().ifPresent(RatisLog::close);
    }
}
