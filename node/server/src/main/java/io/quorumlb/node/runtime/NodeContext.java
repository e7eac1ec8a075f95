package io.quorumlb.node.runtime;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.consensus.raft.RaftSettings;
import io.quorumlb.linux.system.BootTime;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.peer.FormerNodes;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.traffic.LocalTraffic;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings and the controller of a starting or running node, and the means to stop it. Thread-safe. */
final class NodeContext {
    private static final Logger LOG = LoggerFactory.getLogger("node");
    /** Time to gossip the failure to the other nodes before stopping. */
    private static final Duration SHUTDOWN_GRACE = Duration.ofMillis(500);

    final NodeConfiguration configuration;
    final NodeSettings settings;
    final RaftSettings raft;
    final Controller controller;

    private final FormerNodes formerNodes = new FormerNodes();
    private final AtomicReference<Consumer<RejectedPeer>> rejectedPeerSink = new AtomicReference<>(_ -> {});
    private final AtomicReference<Optional<RaftLogFailedException>> end = new AtomicReference<>(Optional.empty());
    private final Thread loopThread = Thread.currentThread();

    /** Creates the context of a node whose loop will run on the calling thread. */
    NodeContext(NodeConfiguration configuration, NodeSettings settings, RaftSettings raft) {
        this.configuration = configuration;
        this.settings = settings;
        this.raft = raft;
        this.controller = new Controller(
                settings,
                BootTime::nanos,
                peer -> rejectedPeerSink.get().accept(peer),
                LocalTraffic.Origin.NETWORK,
                ReportedRevision.load(raft.groupDirectory()));
    }

    /** Passes rejected peers to the consumer from now on, except nodes that have just left the cluster. */
    void reportRejectedPeers(Consumer<RejectedPeer> consumer) {
        rejectedPeerSink.set(peer -> {
            if (!formerNodes.isExpected(peer, controller.now())) {
                consumer.accept(peer);
            }
        });
    }

    /** Returns the reason why this context has interrupted the loop's thread; empty if it has not. */
    Optional<RaftLogFailedException> stopReason() {
        return end.get();
    }

    void onLogEvent(LogEvent event) {
        if (event instanceof LogEvent.Advanced(long _, var state)) {
            formerNodes.applied(state.nodes());
        }
        controller.onLogEvent(
                event,
                failed -> RemovalDetector.removalReason(controller.state())
                        .ifPresentOrElse(
                                this::stopAsRemoved, () -> stopAfterLogFailure(failed.fault(), failed.reason())));
    }

    /** Stops a node that was removed. After a restart it waits to be added again. */
    void stopAsRemoved(String reason) {
        try {
            LogDirectory.markRemoved(configuration.raft().directory());
        } catch (IOException e) {
            LOG.warn("cannot record that this node was removed; it will have to detect that again after a restart", e);
        }
        end.set(Optional.of(new RaftLogFailedException(LogFault.OTHER, reason)));
        loopThread.interrupt();
    }

    /** Gossips the failure and stops the node, which would otherwise look alive with a closed Raft log. */
    private void stopAfterLogFailure(LogFault fault, String reason) {
        controller.deliver(new NodeEvent.LogFailed(reason));
        end.set(Optional.of(new RaftLogFailedException(fault, reason)));
        Thread.ofVirtual().name("shutdown").start(() -> {
            LockSupport.parkNanos(SHUTDOWN_GRACE.toNanos());
            loopThread.interrupt();
        });
    }
}
