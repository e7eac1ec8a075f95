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
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers this node's leadership to another voter and reports whether that voter actually became leader. */
final class RaftLeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLeadershipTransfer.class);

    /** Short, because a transfer in progress blocks all proposals. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** The additional time to wait for the outcome; it does not block proposals. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** The marker in Ratis' error for a transfer that it aborted cleanly. */
    private static final String TRANSFER_TIMED_OUT = "TIMED_OUT";

    private final RaftSettings settings;
    private final RaftServer server;
    private final RatisStateMachine stateMachine;
    private final PendingProposals submissions;
    private final Executor threads;

    RaftLeadershipTransfer(
            RaftSettings settings,
            RaftServer server,
            RatisStateMachine stateMachine,
            PendingProposals submissions,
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
    CompletableFuture<Boolean> to(Optional<NodeId> target) {
        // Without a target, try each voter in turn: Ratis would only step down, and this node might be re-elected.
        return toFirstOf(target.map(List::of)
                .orElseGet(() -> otherVoters().stream().map(PeerIds::node).toList()));
    }

    /**
     * Like {@link #to}, for a stalled leader. Ratis' own transfer needs the server's lock and a leader that has applied an
     * entry, so this first requests an election from the voter directly.
     */
    CompletableFuture<Boolean> force(Optional<NodeId> target) {
        return CompletableFuture.supplyAsync(
                        () -> otherVoters().stream()
                                .filter(voter ->
                                        target.map(PeerIds.node(voter)::equals).orElse(true))
                                .filter(voter -> isLeader() && requestElection(voter))
                                .findFirst(),
                        threads)
                .thenComposeAsync(
                        candidate -> candidate.isPresent()
                                ? CompletableFuture.completedFuture(awaitLateTakeover(List.of(candidate.get())))
                                : to(target),
                        threads);
    }

    /** Returns true if the voter starts an election. It refuses if it lacks an entry that this node has stored. */
    private boolean requestElection(RaftPeerId voter) {
        try {
            RaftServer.Division division = server.getDivision(RatisServers.groupId(settings));
            var request = StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(PeerIds.requestHeader(division, voter))
                    .setLeaderLastEntry(TermIndex.valueOf(
                                    division.getInfo().getCurrentTerm(),
                                    division.getRaftLog().getFlushIndex())
                            .toProto());
            return server.getServerRpc()
                    .startLeaderElection(request.build())
                    .getServerReply()
                    .getSuccess();
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} did not start an election", voter, e);
            return false;
        }
    }

    /**
     * Tries the voters among the given nodes in order; completes with true once one of them leads. Never fails
     * exceptionally.
     */
    CompletableFuture<Boolean> toFirstOf(List<NodeId> nodes) {
        List<RaftPeerId> voters = otherVoters();
        List<RaftPeerId> candidates = nodes.stream()
                .flatMap(node ->
                        voters.stream().filter(peer -> PeerIds.node(peer).equals(node)))
                .toList();
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(false);
        if (candidates.isEmpty() || !isLeader()) {
            return done;
        }
        for (RaftPeerId candidate : candidates) {
            done = done.thenCompose(
                    succeeded -> succeeded ? CompletableFuture.completedFuture(true) : requestTransfer(candidate));
        }
        return done.thenApplyAsync(succeeded -> succeeded || awaitLateTakeover(candidates), threads);
    }

    /**
     * Returns true if a candidate becomes leader shortly after Ratis has given up. The candidate continues its
     * election, which on a busy host outlasts the timeout; the timer of an earlier, finished transfer can also abort
     * the current one.
     */
    private boolean awaitLateTakeover(List<RaftPeerId> candidates) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < GRACE_PERIOD.toNanos()) {
            Optional<RaftPeerId> other =
                    stateMachine.info().map(DivisionInfo::getLeaderId).filter(peer -> !peer.equals(server.getId()));
            if (other.isPresent()) {
                return candidates.contains(other.get());
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return false;
    }

    private boolean isLeader() {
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

    private CompletableFuture<Boolean> requestTransfer(RaftPeerId to) {
        var request = new TransferLeadershipRequest(
                submissions.client(),
                server.getId(),
                RatisServers.groupId(settings),
                submissions.nextCall(),
                to,
                TIMEOUT.toMillis());
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(this::transfer, threads)
                .orTimeout(TIMEOUT.toMillis() + GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync((reply, failure) -> failure == null && handleReply(reply), threads);
    }

    /**
     * Returns true if the transfer succeeded. After a failure other than a timeout, Ratis' leader rejects every
     * proposal for the rest of its term, so this method steps down.
     */
    private boolean handleReply(RaftClientReply reply) {
        boolean stuck =
                !reply.isSuccess() && !String.valueOf(reply.getException()).contains(TRANSFER_TIMED_OUT) && isLeader();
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
                .orTimeout(TIMEOUT.toMillis() + GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS)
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
