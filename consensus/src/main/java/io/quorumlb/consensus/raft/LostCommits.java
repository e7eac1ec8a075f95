package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.LogCondition;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Detects a leader whose log lacks entries that this node has committed. Raft rules that out unless a majority of the
 * voters has lost stored data. Ratis then rejects the leader's entries for ever, without an error. Thread-safe.
 */
final class LostCommits {
    /** Requests can overtake each other, and a new leader learns the commit index with its first entry. */
    private static final Duration BEHIND_MAX = Duration.ofSeconds(5);

    private final RatisStateMachine stateMachine;
    private final EventStream events;
    private long term;
    private OptionalLong behindSince = OptionalLong.empty();

    /** The applied entry that a leader lacks. */
    private Optional<TermIndex> lost = Optional.empty();

    LostCommits(RatisStateMachine stateMachine, EventStream events) {
        this.stateMachine = stateMachine;
        this.events = events;
    }

    /** Compares a leader's request with the last applied entry. */
    void onAppend(AppendEntriesRequestProto request) {
        stateMachine
                .division()
                .filter(division -> division.getInfo().getLifeCycleState().isRunning())
                .ifPresent(division -> check(division, request));
    }

    private synchronized void check(RaftServer.Division division, AppendEntriesRequestProto request) {
        TermIndex applied = stateMachine.getLastAppliedTermIndex();
        if (request.getLeaderTerm() < division.getInfo().getCurrentTerm() || lost.equals(Optional.of(applied))) {
            return;
        }
        boolean contradicted = (request.hasPreviousLog()
                        && contradicts(TermIndex.valueOf(request.getPreviousLog()), applied))
                || request.getEntriesList().stream().anyMatch(entry -> contradicts(TermIndex.valueOf(entry), applied));
        lost = staysBehind(division, request, applied) || contradicted ? Optional.of(applied) : Optional.empty();
        events.report(
                LogCondition.COMMITS_LOST,
                lost.isEmpty()
                        ? ""
                        : "the other voters have lost commits: this node has committed configuration revision %d, up to Raft entry %d of term %d, but the leader %s lacks that entry and has committed up to entry %d; %s"
                                .formatted(
                                        stateMachine.revision(),
                                        applied.getIndex(),
                                        applied.getTerm(),
                                        PeerIds.node(RaftPeerId.valueOf(
                                                request.getServerRequest().getRequestorId())),
                                        request.getLeaderCommit(),
                                        stateMachine.saveLostState()));
    }

    /** Returns true if two entries cannot be in one log, in which terms never decrease. */
    private static boolean contradicts(TermIndex entry, TermIndex applied) {
        return (entry.getIndex() <= applied.getIndex() && entry.getTerm() > applied.getTerm())
                || (entry.getIndex() >= applied.getIndex() && entry.getTerm() < applied.getTerm());
    }

    /** Reverted voters can repeat a term, and then only the commit index shows the loss. */
    private boolean staysBehind(RaftServer.Division division, AppendEntriesRequestProto request, TermIndex applied) {
        boolean behind = request.getLeaderTerm() == term
                && request.getLeaderCommit() < applied.getIndex()
                && (applied.getTerm() == term || !hasEntryOfTerm(division));
        long now = System.nanoTime();
        term = request.getLeaderTerm();
        behindSince = behind ? OptionalLong.of(behindSince.orElse(now)) : OptionalLong.empty();
        return now - behindSince.orElse(now) > BEHIND_MAX.toNanos();
    }

    /** Such an entry shows that the logs match, and that the leader merely cannot commit. */
    private boolean hasEntryOfTerm(RaftServer.Division division) {
        return Optional.ofNullable(division.getRaftLog().getLastEntryTermIndex())
                .filter(last -> last.getTerm() == term)
                .isPresent();
    }
}
