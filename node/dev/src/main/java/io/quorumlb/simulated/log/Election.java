package io.quorumlb.simulated.log;

import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Leader election for a simulated replica: it grants votes, and starts an election after a timeout if a pre-vote
 * succeeds.
 */
final class Election {
    /** The replica operations that an election needs. */
    interface Host {
        void send(NodeId to, LogMessage message);

        void sendAll(LogMessage message);

        /** Returns the number of votes needed to win. */
        int quorumSize();

        boolean isLeader();

        /** Called when no leader is known in the current term. */
        void onLeaderLost();

        /** Called when a quorum has voted for this node. */
        void onElected();
    }

    private enum Stage {
        NONE,
        PRE_VOTE,
        VOTE
    }

    private final NodeId self;
    private final ReplicaStorage disk;
    private final LogSettings settings;
    private final ReplicaProcess process;
    private final Random random;
    private final Host host;
    private final SortedSet<NodeId> votes = new TreeSet<>();
    private Stage stage = Stage.NONE;
    private long dueNanos;
    private long heardLeaderNanos;
    private boolean heardLeader;

    Election(NodeId self, ReplicaStorage disk, LogSettings settings, ReplicaProcess process, Random random, Host host) {
        this.self = self;
        this.disk = disk;
        this.settings = settings;
        this.process = process;
        this.random = random;
        this.host = host;
    }

    /** Starts the election timer. */
    void start() {
        resetTimeout();
        scheduleTimer();
    }

    /** Restarts the election timeout with a new random duration. */
    void resetTimeout() {
        long min = settings.electionMin().toNanos();
        long spread = settings.electionMax().toNanos() - min;
        dueNanos = process.now() + min + (long) (random.nextDouble() * spread);
    }

    private void scheduleTimer() {
        process.after(Duration.ofNanos(Math.max(0, dueNanos - process.now())), () -> {
            if (!host.isLeader() && process.now() >= dueNanos) {
                onTimeout();
            }
            if (process.now() >= dueNanos) {
                resetTimeout();
            }
            scheduleTimer();
        });
    }

    /** Records a message from the leader. */
    void onLeaderMessage() {
        heardLeader = true;
        heardLeaderNanos = process.now();
        resetTimeout();
    }

    /** Abandons the election in progress. */
    void cancel() {
        stage = Stage.NONE;
    }

    private void onTimeout() {
        heardLeader = false;
        stage = Stage.NONE;
        host.onLeaderLost();
        if (disk.voter()) {
            stage = Stage.PRE_VOTE;
            votes.clear();
            votes.add(self);
            host.sendAll(new LogMessage.PreVoteRequest(disk.term(), disk.lastIndex(), disk.lastTerm()));
            countVotes();
        }
    }

    /** Requests votes in the next term. */
    void startElection() {
        heardLeader = false;
        stage = Stage.VOTE;
        disk.enterTerm(disk.term() + 1);
        disk.voteFor(self);
        host.onLeaderLost();
        votes.clear();
        votes.add(self);
        resetTimeout();
        host.sendAll(new LogMessage.VoteRequest(disk.term(), disk.lastIndex(), disk.lastTerm()));
        countVotes();
    }

    /** Starts an election at the leader's request, unless one is already in progress. */
    void takeOver() {
        if (stage == Stage.NONE && !host.isLeader() && disk.voter()) {
            startElection();
        }
    }

    private void countVotes() {
        if (votes.size() < host.quorumSize()) {
            return;
        }
        switch (stage) {
            case PRE_VOTE -> startElection();
            case VOTE -> {
                stage = Stage.NONE;
                host.onElected();
            }
            case NONE -> {
                // The vote arrived too late.
            }
        }
    }

    void handleRequest(NodeId from, LogMessage.PreVoteRequest request) {
        boolean leaderAlive = host.isLeader()
                || (heardLeader
                        && process.now() - heardLeaderNanos
                                < settings.electionMin().toNanos());
        boolean granted = disk.voter()
                && request.term() == disk.term()
                && !leaderAlive
                && upToDate(request.lastIndex(), request.lastTerm());
        host.send(from, new LogMessage.PreVoteResponse(disk.term(), request.term(), granted));
    }

    void handleRequest(NodeId from, LogMessage.VoteRequest request) {
        boolean granted = disk.voter()
                && request.term() == disk.term()
                && disk.vote().map(from::equals).orElse(true)
                && upToDate(request.lastIndex(), request.lastTerm());
        if (granted) {
            disk.voteFor(from);
            resetTimeout();
        }
        host.send(from, new LogMessage.VoteResponse(disk.term(), granted));
    }

    private boolean upToDate(long lastIndex, long lastTerm) {
        return lastTerm > disk.lastTerm() || (lastTerm == disk.lastTerm() && lastIndex >= disk.lastIndex());
    }

    void handleVote(NodeId from, LogMessage.PreVoteResponse vote) {
        if (vote.granted() && vote.requestTerm() == disk.term() && stage == Stage.PRE_VOTE) {
            votes.add(from);
            countVotes();
        }
    }

    void handleVote(NodeId from, LogMessage.VoteResponse vote) {
        if (vote.granted() && vote.term() == disk.term() && stage == Stage.VOTE) {
            votes.add(from);
            countVotes();
        }
    }
}
