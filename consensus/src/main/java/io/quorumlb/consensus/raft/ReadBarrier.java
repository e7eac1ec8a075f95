package io.quorumlb.consensus.raft;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Raft's ReadIndex protocol (Ongaro's dissertation, section 6.4): apply the leader's commit index, and confirm that the
 * leader had not been deposed. Thread-safe.
 *
 * <p>Ratis 3.3 does only the first step reliably. Its leader confirms each commit index once and reuses the result
 * ({@code ReadIndexHeartbeats.ackedCommitIndex}), so a deposed leader serves its old index until it steps down. This
 * class therefore requests the terms of the voters. If a majority has no term above the leader's, no later leader
 * existed when the barrier began.
 */
final class ReadBarrier {
    private final Supplier<CompletableFuture<Boolean>> readIndex;
    private final Executor threads;
    private final Map<RaftPeerId, SharedRequest<Long>> termRequests = new ConcurrentHashMap<>();

    /**
     * Creates the barrier of one server.
     *
     * @param readIndex completes with true once this node has applied the commit index of its leader
     * @param threads runs blocking requests
     */
    ReadBarrier(Supplier<CompletableFuture<Boolean>> readIndex, Executor threads) {
        this.readIndex = readIndex;
        this.threads = threads;
    }

    /** Completes with true once this node has applied everything that was committed before the call. Has no timeout. */
    CompletableFuture<Boolean> await(RaftServer.Division division) {
        // The leader that responds has at least this term, and its commit index covers all earlier terms.
        long term = appliedTerm(division);
        return readIndex.get().thenCompose(applied -> {
            if (!applied) {
                return CompletableFuture.completedFuture(false);
            }
            return appliedTerm(division) == term ? confirm(division, term) : await(division);
        });
    }

    private static long appliedTerm(RaftServer.Division division) {
        return Optional.ofNullable(division.getStateMachine().getLastAppliedTermIndex())
                .map(TermIndex::getTerm)
                .orElse(0L);
    }

    /** Completes with true if a majority of the voters has no higher term; during a membership change, of both sets. */
    private CompletableFuture<Boolean> confirm(RaftServer.Division division, long term) {
        // Read after the commit index was applied, so it includes every membership change that this leader committed.
        RaftConfiguration configuration = division.getRaftConf();
        List<RaftPeerId> current = ids(configuration.getCurrentPeers());
        List<RaftPeerId> previous = ids(configuration.getPreviousPeers());
        if (division.getInfo().getCurrentTerm() > term) {
            return CompletableFuture.completedFuture(false);
        }
        Set<RaftPeerId> confirmed = ConcurrentHashMap.newKeySet();
        var result = new CompletableFuture<Boolean>();
        CompletableFuture<?>[] responses = Stream.concat(current.stream(), previous.stream())
                .distinct()
                .map(voter -> termOf(division, voter).thenAccept(reported -> {
                    if (reported <= term) {
                        confirmed.add(voter);
                    }
                    if (hasMajority(current, confirmed) && (previous.isEmpty() || hasMajority(previous, confirmed))) {
                        result.complete(true);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(responses).handle((_, _) -> result.complete(false));
        return result;
    }

    private static List<RaftPeerId> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(RaftPeer::getId).toList();
    }

    private static boolean hasMajority(List<RaftPeerId> voters, Set<RaftPeerId> confirmed) {
        return voters.stream().filter(confirmed::contains).count() > voters.size() / 2;
    }

    private CompletableFuture<Long> termOf(RaftServer.Division division, RaftPeerId voter) {
        return voter.equals(division.getId())
                ? CompletableFuture.completedFuture(division.getInfo().getCurrentTerm())
                : termRequests
                        .computeIfAbsent(voter, _ -> new SharedRequest<>(() -> requestTerm(division, voter), threads))
                        .next();
    }

    /**
     * Sends a pre-vote request for an empty log. A voter of any version rejects it without changing its state, and
     * reports its term.
     */
    private static long requestTerm(RaftServer.Division division, RaftPeerId voter) {
        var request = RequestVoteRequestProto.newBuilder()
                .setPreVote(true)
                .setServerRequest(PeerIds.requestHeader(division, voter));
        var rpc = division.getRaftServer().getServerRpc();
        try {
            return rpc.requestVote(request.build()).getTerm();
        } catch (IOException | RuntimeException e) {
            // A failed gRPC channel backs off for up to two minutes, and the next election needs it. A leader's log
            // appender resets the channel itself.
            if (!division.getInfo().isLeader()) {
                rpc.handleException(voter, e, true);
            }
            throw new CompletionException(e);
        }
    }
}
