package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers this node's leadership to another voter and reports whether that voter actually became leader. */
final class RaftHandOver {
    private static final Logger LOG = LoggerFactory.getLogger(RaftHandOver.class);

    /** Short, because a transfer in progress blocks all proposals. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** The additional time to wait for the outcome; it does not block proposals. */
    private static final Duration LATE = Duration.ofSeconds(2);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

    /** The marker in Ratis' error for a transfer that it aborted cleanly. */
    private static final String TRANSFER_TIMED_OUT = "TIMED_OUT";

    private final RaftSettings settings;
    private final RaftServer server;
    private final RatisStateMachine stateMachine;
    private final Submissions submissions;
    private final Executor threads;

    RaftHandOver(
            RaftSettings settings,
            RaftServer server,
            RatisStateMachine stateMachine,
            Submissions submissions,
            Executor threads) {
        this.settings = settings;
        this.server = server;
        this.stateMachine = stateMachine;
        this.submissions = submissions;
        this.threads = threads;
    }

    /**
     * Transfers leadership to the given voter, or to any other voter. Completes with true once that voter leads; never
     * fails exceptionally.
     */
    CompletableFuture<Boolean> to(Optional<NodeId> heir) {
        // Without a target, try each voter in turn: Ratis would only step down, and this node might be re-elected.
        return toFirstOf(heir.map(List::of)
                .orElseGet(() -> otherVoters().stream().map(PeerIds::node).toList()));
    }

    /** Tries the voters among the given nodes in order; completes with true once one of them leads. Never fails exceptionally. */
    CompletableFuture<Boolean> toFirstOf(List<NodeId> nodes) {
        List<RaftPeerId> voters = otherVoters();
        List<RaftPeerId> candidates = nodes.stream()
                .flatMap(node ->
                        voters.stream().filter(peer -> PeerIds.node(peer).equals(node)))
                .toList();
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(false);
        if (candidates.isEmpty() || !leads()) {
            return done;
        }
        for (RaftPeerId candidate : candidates) {
            done = done.thenCompose(yes -> yes ? CompletableFuture.completedFuture(true) : ask(candidate));
        }
        return done.thenApplyAsync(yes -> yes || takesOverLate(candidates), threads);
    }

    /**
     * Returns true if a candidate becomes leader shortly after Ratis has given up. The candidate continues its
     * election, which on a busy host outlasts the timeout; the timer of an earlier, finished transfer can also abort
     * the current one.
     */
    private boolean takesOverLate(List<RaftPeerId> candidates) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < LATE.toNanos()) {
            Optional<RaftPeerId> other =
                    stateMachine.info().map(DivisionInfo::getLeaderId).filter(peer -> !peer.equals(server.getId()));
            if (other.isPresent()) {
                return candidates.contains(other.get());
            }
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
        }
        return false;
    }

    private boolean leads() {
        return stateMachine.info().filter(DivisionInfo::isLeader).isPresent();
    }

    private List<RaftPeerId> otherVoters() {
        try {
            return server
                    .getDivision(RatisServers.groupId(settings))
                    .getRaftConf()
                    .getAllPeers(RaftPeerRole.FOLLOWER)
                    .stream()
                    .map(RaftPeer::getId)
                    .filter(peer -> !peer.equals(server.getId()))
                    .toList();
        } catch (IOException e) {
            LOG.debug("no Raft division, so no transfer candidates", e);
            return List.of();
        }
    }

    private CompletableFuture<Boolean> ask(RaftPeerId to) {
        var request = new TransferLeadershipRequest(
                submissions.client(),
                server.getId(),
                RatisServers.groupId(settings),
                submissions.nextCall(),
                to,
                TIMEOUT.toMillis());
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(this::transfer, threads)
                .orTimeout(TIMEOUT.toMillis() + LATE.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync((reply, failure) -> failure == null && done(reply), threads);
    }

    /**
     * Returns true if the transfer succeeded. After a failure other than a timeout, Ratis' leader rejects every
     * proposal for the rest of its term, so this method steps down.
     */
    private boolean done(RaftClientReply reply) {
        boolean stuck =
                !reply.isSuccess() && !String.valueOf(reply.getException()).contains(TRANSFER_TIMED_OUT) && leads();
        if (stuck) {
            LOG.warn("leadership transfer failed, stepping down: {}", String.valueOf(reply.getException()));
            var _ = stepDown();
        }
        return reply.isSuccess();
    }

    /** Steps down, so that any voter can be elected next. Completes with true on success; never fails exceptionally. */
    CompletableFuture<Boolean> stepDown() {
        var request = new TransferLeadershipRequest(
                submissions.client(),
                server.getId(),
                RatisServers.groupId(settings),
                submissions.nextCall(),
                null,
                TIMEOUT.toMillis());
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(this::transfer, threads)
                .orTimeout(TIMEOUT.toMillis() + LATE.toMillis(), TimeUnit.MILLISECONDS)
                .handle((reply, failure) -> failure == null && reply.isSuccess());
    }

    private CompletableFuture<RaftClientReply> transfer(TransferLeadershipRequest request) {
        try {
            return server.transferLeadershipAsync(request);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }
}
