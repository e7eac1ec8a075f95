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
        int needed();

        boolean leads();

        /** Called when no leader is known in the current term. */
        void leaderless();

        /** Called when a quorum has voted for this node. */
        void elected();
    }

    private enum Stage {
        NONE,
        TRIAL,
        VOTE
    }

    private final NodeId self;
    private final Disk disk;
    private final LogSettings settings;
    private final ReplicaProcess process;
    private final Random random;
    private final Host host;
    private final SortedSet<NodeId> votes = new TreeSet<>();
    private Stage stage = Stage.NONE;
    private long dueNanos;
    private long heardLeaderNanos;
    private boolean heardLeader;

    Election(NodeId self, Disk disk, LogSettings settings, ReplicaProcess process, Random random, Host host) {
        this.self = self;
        this.disk = disk;
        this.settings = settings;
        this.process = process;
        this.random = random;
        this.host = host;
    }

    /** Starts the election timer. */
    void start() {
        expectLeader();
        timer();
    }

    /** Restarts the election timeout with a new random duration. */
    void expectLeader() {
        long min = settings.electionMin().toNanos();
        long spread = settings.electionMax().toNanos() - min;
        dueNanos = process.now() + min + (long) (random.nextDouble() * spread);
    }

    private void timer() {
        process.after(Duration.ofNanos(Math.max(0, dueNanos - process.now())), () -> {
            if (!host.leads() && process.now() >= dueNanos) {
                silence();
            }
            if (process.now() >= dueNanos) {
                expectLeader();
            }
            timer();
        });
    }

    /** Records a message from the leader. */
    void leaderHeard() {
        heardLeader = true;
        heardLeaderNanos = process.now();
        expectLeader();
    }

    /** Abandons the election in progress. */
    void end() {
        stage = Stage.NONE;
    }

    private void silence() {
        heardLeader = false;
        stage = Stage.NONE;
        host.leaderless();
        if (disk.voter()) {
            stage = Stage.TRIAL;
            votes.clear();
            votes.add(self);
            host.sendAll(new LogMessage.AskTrialVote(disk.term(), disk.lastIndex(), disk.lastTerm()));
            count();
        }
    }

    /** Requests votes in the next term. */
    void stand() {
        heardLeader = false;
        stage = Stage.VOTE;
        disk.enterTerm(disk.term() + 1);
        disk.voteFor(self);
        host.leaderless();
        votes.clear();
        votes.add(self);
        expectLeader();
        host.sendAll(new LogMessage.AskVote(disk.term(), disk.lastIndex(), disk.lastTerm()));
        count();
    }

    /** Starts an election at the leader's request, unless one is already in progress. */
    void takeOver() {
        if (stage == Stage.NONE && !host.leads() && disk.voter()) {
            stand();
        }
    }

    private void count() {
        if (votes.size() < host.needed()) {
            return;
        }
        switch (stage) {
            case TRIAL -> stand();
            case VOTE -> {
                stage = Stage.NONE;
                host.elected();
            }
            case NONE -> {
                // The vote arrived too late.
            }
        }
    }

    void answer(NodeId from, LogMessage.AskTrialVote ask) {
        boolean leaderLives = host.leads()
                || (heardLeader
                        && process.now() - heardLeaderNanos
                                < settings.electionMin().toNanos());
        boolean granted =
                disk.voter() && ask.term() == disk.term() && !leaderLives && upToDate(ask.lastIndex(), ask.lastTerm());
        host.send(from, new LogMessage.TrialVote(disk.term(), ask.term(), granted));
    }

    void answer(NodeId from, LogMessage.AskVote ask) {
        boolean granted = disk.voter()
                && ask.term() == disk.term()
                && disk.vote().map(from::equals).orElse(true)
                && upToDate(ask.lastIndex(), ask.lastTerm());
        if (granted) {
            disk.voteFor(from);
            expectLeader();
        }
        host.send(from, new LogMessage.Vote(disk.term(), granted));
    }

    private boolean upToDate(long lastIndex, long lastTerm) {
        return lastTerm > disk.lastTerm() || (lastTerm == disk.lastTerm() && lastIndex >= disk.lastIndex());
    }

    void counted(NodeId from, LogMessage.TrialVote vote) {
        if (vote.granted() && vote.asked() == disk.term() && stage == Stage.TRIAL) {
            votes.add(from);
            count();
        }
    }

    void counted(NodeId from, LogMessage.Vote vote) {
        if (vote.granted() && vote.term() == disk.term() && stage == Stage.VOTE) {
            votes.add(from);
            count();
        }
    }
}
