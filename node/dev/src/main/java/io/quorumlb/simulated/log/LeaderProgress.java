package io.quorumlb.simulated.log;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.simulated.log.LogMessage.FollowerStatus;
import io.quorumlb.simulated.log.LogMessage.Round;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The volatile state of a simulated leader for one term. */
final class LeaderProgress {
    /** The replication progress of one follower. */
    static final class Progress {
        /** The highest index known to match the leader's log. */
        private long match;
        /** The index of the next entry to send. */
        private long next;
        /** True once the follower's log is known to match. */
        private boolean matched;

        private long incarnation = -1;
        private boolean voter;
        private long ackedRound;
        private long ackedAsOfNanos;
        /** The first round that started after the follower returned without its disk. */
        private long returnedRound;

        private Progress(boolean voter, long next, long nowNanos) {
            this.voter = voter;
            this.next = next;
            ackedAsOfNanos = nowNanos;
        }

        long match() {
            return match;
        }

        /** Returns the index of the next entry to send. */
        long next() {
            return next;
        }

        /** Returns the index from which to resend unacknowledged entries. */
        long unacknowledged() {
            return matched ? match + 1 : next;
        }

        void sentUpTo(long index) {
            next = Math.max(next, index + 1);
        }
    }

    private record PendingEntry(int commands, CompletableFuture<List<ProposeOutcome>> outcomes) {}

    private record PendingRead(long round, long index, Consumer<OptionalLong> callback) {}

    private final Collection<NodeId> voters;
    private final long firstIndex;
    private final SortedMap<NodeId, Progress> followers = new TreeMap<>();
    private final SortedMap<Long, PendingEntry> proposals = new TreeMap<>();
    private final List<PendingRead> barriers = new ArrayList<>();
    private long rounds;
    private boolean ready;

    /**
     * Starts a term.
     *
     * @param firstIndex the index of the term's first entry
     */
    LeaderProgress(Collection<NodeId> others, Collection<NodeId> voters, long firstIndex, long nowNanos) {
        this.voters = voters;
        this.firstIndex = firstIndex;
        others.forEach(node -> followers.put(node, new Progress(voters.contains(node), firstIndex, nowNanos)));
    }

    long firstIndex() {
        return firstIndex;
    }

    boolean ready() {
        return ready;
    }

    void markReady() {
        ready = true;
    }

    SortedMap<NodeId, Progress> followers() {
        return followers;
    }

    Progress follower(NodeId node) {
        return Optional.ofNullable(followers.get(node)).orElseThrow();
    }

    Round nextRound(long nowNanos) {
        rounds++;
        return new Round(rounds, nowNanos);
    }

    /**
     * Records a follower's response. Progress is reset for a restarted follower, whose log must be probed again.
     *
     * @return false if the response is from an earlier incarnation
     */
    boolean recordResponse(NodeId node, Round round, FollowerStatus status) {
        Progress progress = follower(node);
        if (status.incarnation() < progress.incarnation) {
            return false;
        }
        if (progress.incarnation != status.incarnation()) {
            boolean first = progress.incarnation < 0;
            progress.incarnation = status.incarnation();
            progress.match = 0;
            progress.matched = false;
            progress.ackedRound = 0;
            progress.returnedRound = status.voter() ? 0 : rounds + 1;
            if (!first) {
                progress.next = Math.min(progress.next, firstIndex);
            }
        }
        progress.voter = status.voter();
        progress.ackedRound = Math.max(progress.ackedRound, round.number());
        progress.ackedAsOfNanos = Math.max(progress.ackedAsOfNanos, round.startedAtNanos());
        return true;
    }

    void recordMatch(NodeId node, long index) {
        Progress progress = follower(node);
        progress.match = Math.max(progress.match, index);
        progress.next = Math.max(progress.next, index + 1);
        progress.matched = true;
    }

    void recordMismatch(NodeId node, long index) {
        Progress progress = follower(node);
        progress.matched = false;
        progress.next = Math.max(progress.match, Math.min(progress.next - 1, index)) + 1;
    }

    /** Returns the highest index stored by {@code needed} voters, including the leader if it votes. */
    long quorumIndex(long ownLast, boolean ownVote, int needed) {
        List<Long> indexes = new ArrayList<>();
        if (ownVote) {
            indexes.add(ownLast);
        }
        followers.values().stream().filter(progress -> progress.voter).forEach(progress -> indexes.add(progress.match));
        indexes.sort(Comparator.reverseOrder());
        return indexes.size() < needed ? 0 : indexes.get(needed - 1);
    }

    /** Returns the number of other voters that acknowledged a round started at or after the given time. */
    int responsiveVotersSince(long nanos) {
        return (int) followers.values().stream()
                .filter(progress -> progress.voter && progress.ackedAsOfNanos >= nanos)
                .count();
    }

    /** Returns the incarnation of a node that returned without its disk, if it may vote again. */
    OptionalLong readmissible(NodeId node, long committed) {
        if (!voters.contains(node)) {
            return OptionalLong.empty();
        }
        Progress returned = follower(node);
        boolean othersInTerm = voters.stream()
                .flatMap(voter -> Optional.ofNullable(followers.get(voter)).stream())
                .filter(progress -> progress != returned)
                .allMatch(progress -> progress.ackedRound >= returned.returnedRound);
        boolean complete = returned.match >= committed;
        boolean again = ready && !returned.voter && returned.returnedRound > 0 && othersInTerm && complete;
        return again ? OptionalLong.of(returned.incarnation) : OptionalLong.empty();
    }

    /** Registers an appended entry and returns the future outcomes of its commands. */
    CompletableFuture<List<ProposeOutcome>> proposed(long index, int commands) {
        var entry = new PendingEntry(commands, new CompletableFuture<>());
        proposals.put(index, entry);
        return entry.outcomes();
    }

    Optional<CompletableFuture<List<ProposeOutcome>>> finished(long index) {
        return Optional.ofNullable(proposals.remove(index)).map(PendingEntry::outcomes);
    }

    /** Registers a read-index request that a quorum must confirm in the given round. */
    void addPendingRead(Round round, long index, Consumer<OptionalLong> callback) {
        barriers.add(new PendingRead(round.number(), index, callback));
    }

    /** Removes the read-index requests that enough other voters have confirmed, and returns their callbacks. */
    List<Runnable> confirmed(int followerQuorum) {
        List<Runnable> callbacks = new ArrayList<>();
        barriers.removeIf(read -> {
            long confirmations = followers.values().stream()
                    .filter(progress -> progress.voter && progress.ackedRound >= read.round())
                    .count();
            boolean enough = confirmations >= followerQuorum;
            if (enough) {
                callbacks.add(() -> read.callback().accept(OptionalLong.of(read.index())));
            }
            return enough;
        });
        return callbacks;
    }

    /** Returns the voter with the longest matching log. */
    Optional<NodeId> bestSuccessor() {
        return followers.entrySet().stream()
                .filter(entry -> entry.getValue().voter && entry.getValue().matched)
                .max(Comparator.comparingLong(entry -> entry.getValue().match))
                .map(Map.Entry::getKey);
    }

    /** Ends the leadership. Pending proposals get an unknown outcome, because another leader may commit them. */
    void stepDown() {
        var unknown = new ProposeOutcome.Unknown("the leader lost leadership before the entry was committed");
        proposals.values().forEach(entry -> entry.outcomes().complete(Collections.nCopies(entry.commands(), unknown)));
        proposals.clear();
        barriers.forEach(read -> read.callback().accept(OptionalLong.empty()));
        barriers.clear();
    }
}
