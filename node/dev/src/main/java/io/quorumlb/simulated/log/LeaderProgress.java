package io.quorumlb.simulated.log;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.simulated.log.LogMessage.Round;
import io.quorumlb.simulated.log.LogMessage.Standing;
import java.util.ArrayList;
import java.util.Collection;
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
        private boolean fits;

        private long life = -1;
        private boolean voter = true;
        private long heardRound;
        private long heardAsOfNanos;
        /** The first round that started after the follower returned without its disk. */
        private long returnedRound;

        private Progress(long next, long nowNanos) {
            this.next = next;
            heardAsOfNanos = nowNanos;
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
            return fits ? match + 1 : next;
        }

        void sentUpTo(long index) {
            next = Math.max(next, index + 1);
        }
    }

    private record Asked(long round, long index, Consumer<OptionalLong> answer) {}

    private final long firstIndex;
    private final SortedMap<NodeId, Progress> followers = new TreeMap<>();
    private final SortedMap<Long, CompletableFuture<ProposeOutcome>> proposals = new TreeMap<>();
    private final List<Asked> barriers = new ArrayList<>();
    private long rounds;
    private boolean ready;

    /**
     * Starts a term.
     *
     * @param firstIndex the index of the term's first entry
     */
    LeaderProgress(Collection<NodeId> others, long firstIndex, long nowNanos) {
        this.firstIndex = firstIndex;
        others.forEach(node -> followers.put(node, new Progress(firstIndex, nowNanos)));
    }

    long firstIndex() {
        return firstIndex;
    }

    boolean ready() {
        return ready;
    }

    void isReady() {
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
    boolean heard(NodeId node, Round round, Standing standing) {
        Progress progress = follower(node);
        if (standing.life() < progress.life) {
            return false;
        }
        if (progress.life != standing.life()) {
            boolean first = progress.life < 0;
            progress.life = standing.life();
            progress.match = 0;
            progress.fits = false;
            progress.heardRound = 0;
            progress.returnedRound = standing.voter() ? 0 : rounds + 1;
            if (!first) {
                progress.next = Math.min(progress.next, firstIndex);
            }
        }
        progress.voter = standing.voter();
        progress.heardRound = Math.max(progress.heardRound, round.number());
        progress.heardAsOfNanos = Math.max(progress.heardAsOfNanos, round.startedAtNanos());
        return true;
    }

    void holds(NodeId node, long index) {
        Progress progress = follower(node);
        progress.match = Math.max(progress.match, index);
        progress.next = Math.max(progress.next, index + 1);
        progress.fits = true;
    }

    void differs(NodeId node, long index) {
        Progress progress = follower(node);
        progress.fits = false;
        progress.next = Math.max(progress.match, Math.min(progress.next - 1, index)) + 1;
    }

    /** Returns the highest index stored by {@code needed} voters, including the leader if it votes. */
    long held(long ownLast, boolean ownVote, int needed) {
        List<Long> held = new ArrayList<>();
        if (ownVote) {
            held.add(ownLast);
        }
        followers.values().stream().filter(progress -> progress.voter).forEach(progress -> held.add(progress.match));
        held.sort(Comparator.reverseOrder());
        return held.size() < needed ? 0 : held.get(needed - 1);
    }

    /** Returns the number of other voters that acknowledged a round started at or after the given time. */
    int heardSince(long nanos) {
        return (int) followers.values().stream()
                .filter(progress -> progress.voter && progress.heardAsOfNanos >= nanos)
                .count();
    }

    /** Returns the incarnation of a node that returned without its disk, if it may vote again. */
    OptionalLong readmissible(NodeId node, long committed) {
        Progress returned = follower(node);
        boolean othersInTerm = followers.values().stream()
                .filter(progress -> progress != returned)
                .allMatch(progress -> progress.heardRound >= returned.returnedRound);
        boolean complete = returned.match >= committed;
        boolean again = ready && !returned.voter && returned.returnedRound > 0 && othersInTerm && complete;
        return again ? OptionalLong.of(returned.life) : OptionalLong.empty();
    }

    void proposed(long index, CompletableFuture<ProposeOutcome> outcome) {
        proposals.put(index, outcome);
    }

    int underWay() {
        return proposals.size();
    }

    Optional<CompletableFuture<ProposeOutcome>> finished(long index) {
        return Optional.ofNullable(proposals.remove(index));
    }

    /** Registers a read-index request that a quorum must confirm in the given round. */
    void asked(Round round, long index, Consumer<OptionalLong> answer) {
        barriers.add(new Asked(round.number(), index, answer));
    }

    /** Removes the read-index requests that enough other voters have confirmed, and returns their callbacks. */
    List<Runnable> confirmed(int neededBesideLeader) {
        List<Runnable> answers = new ArrayList<>();
        barriers.removeIf(asked -> {
            long confirmations = followers.values().stream()
                    .filter(progress -> progress.voter && progress.heardRound >= asked.round())
                    .count();
            boolean enough = confirmations >= neededBesideLeader;
            if (enough) {
                answers.add(() -> asked.answer().accept(OptionalLong.of(asked.index())));
            }
            return enough;
        });
        return answers;
    }

    /** Returns the voter with the longest matching log. */
    Optional<NodeId> bestHeir() {
        return followers.entrySet().stream()
                .filter(entry -> entry.getValue().voter && entry.getValue().fits)
                .max(Comparator.comparingLong(entry -> entry.getValue().match))
                .map(Map.Entry::getKey);
    }

    /** Ends the leadership. Pending proposals get an unknown outcome, because another leader may commit them. */
    void leave() {
        proposals
                .values()
                .forEach(outcome -> outcome.complete(
                        new ProposeOutcome.Unknown("the leader lost leadership before the entry was committed")));
        proposals.clear();
        barriers.forEach(asked -> asked.answer().accept(OptionalLong.empty()));
        barriers.clear();
    }
}
