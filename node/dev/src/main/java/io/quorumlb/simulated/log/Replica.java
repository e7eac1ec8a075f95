package io.quorumlb.simulated.log;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ProposalQueue;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.simulated.log.LogMessage.Append;
import io.quorumlb.simulated.log.LogMessage.Entry;
import io.quorumlb.simulated.log.LogMessage.FollowerStatus;
import io.quorumlb.simulated.log.LogMessage.Round;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One simulated Raft replica, for the lifetime of one process. The class is long because Raft's rules share most of
 * their state; the separable parts are in {@link Election}, {@link LeaderProgress} and {@link ApplyLoop}.
 */
final class Replica implements Election.Host {
    private static final int BATCH_MAX = 64;

    /** A leadership transfer in progress. */
    private record Transfer(NodeId to, CompletableFuture<Boolean> done) {}

    private final NodeId self;
    private final long incarnation;
    private final SortedSet<NodeId> others;
    private final ReplicaStorage disk;
    private final ReplicaSync sync;
    private final SimulatedLog cluster;
    private final LogSettings settings;
    private final ReplicaProcess process;
    private final Election election;
    private final Consumer<LogEvent> consumer;
    private final ApplyLoop applyLoop;
    private final ReplicaMonitor monitor;
    private final ProposalQueue<Command> queue;
    private final SortedMap<Long, Consumer<OptionalLong>> pendingReads = new TreeMap<>();
    private Optional<NodeId> leader = Optional.empty();
    private Optional<LeaderProgress> leaderState = Optional.empty();
    private Optional<Transfer> transfer = Optional.empty();
    private Leadership publishedLeadership = new Leadership.Searching(0);
    private long lastReadId;

    Replica(
            NodeId self,
            long incarnation,
            ReplicaStorage disk,
            SimulatedLog cluster,
            ReplicaProcess process,
            Random random,
            Consumer<LogEvent> consumer) {
        this.self = self;
        this.incarnation = incarnation;
        this.disk = disk;
        this.cluster = cluster;
        this.process = process;
        this.consumer = consumer;
        settings = cluster.settings();
        others = new TreeSet<>(cluster.nodes());
        others.remove(self);
        sync = new ReplicaSync(disk, settings, process, random);
        applyLoop = new ApplyLoop(disk, settings, process, random, consumer, this::applied);
        monitor = new ReplicaMonitor(process, disk, applyLoop, consumer);
        queue = new ProposalQueue<>(this::appendEntry, task -> process.after(Duration.ZERO, task));
        election = new Election(self, disk, settings, process, random, this);
    }

    /** Publishes the stored state and starts the election timer. */
    void start() {
        disk.skipReservedTerms();
        applyLoop.start();
        publish(new Leadership.Searching(disk.term()));
        election.start();
    }

    /** Reports the faults from now on, and resumes the work that an ended fault has held up. */
    void onFaultsChanged() {
        monitor.start();
        sync.start();
        applyLoop.commit(0);
    }

    private boolean isHung() {
        return process.has(ReplicaFault.HUNG_SERVER);
    }

    Leadership publishedLeadership() {
        return publishedLeadership;
    }

    ClusterState state() {
        return applyLoop.state();
    }

    long applied() {
        return applyLoop.applied();
    }

    private void after(Duration delay, Runnable task) {
        process.after(delay, task);
    }

    private long now() {
        return process.now();
    }

    @Override
    public void send(NodeId to, LogMessage message) {
        if (isLeader()) {
            // As in Ratis, a leader replicates an entry while it syncs its own copy.
            cluster.send(self, to, message);
        } else if (!isHung() && process.has(ReplicaFault.SLOW_DISK) && disk.isVoteDurable()) {
            sendBeforeSync(to, message);
        } else if (!isHung()) {
            sync.whenDurable(() -> cluster.send(self, to, message));
        }
    }

    /** As in Ratis, only the acknowledgement of entries waits for the disk, and a heartbeat gets its own response. */
    private void sendBeforeSync(NodeId to, LogMessage message) {
        if (message instanceof LogMessage.AppendAccepted(long term, Round round, FollowerStatus status, long index)
                && index > applyLoop.committed()) {
            cluster.send(self, to, new LogMessage.AppendAccepted(term, round, status, applyLoop.committed()));
            sync.whenDurable(() -> cluster.send(self, to, message));
        } else {
            cluster.send(self, to, message);
        }
    }

    @Override
    public void sendAll(LogMessage message) {
        others.stream().filter(cluster.voters()::contains).forEach(node -> send(node, message));
    }

    @Override
    public int quorumSize() {
        return settings.quorum().applyAsInt(cluster.voters().size());
    }

    private int followerQuorum() {
        return quorumSize() - (disk.voter() ? 1 : 0);
    }

    private void publish(Leadership now) {
        if (!now.equals(publishedLeadership) && now.term() >= publishedLeadership.term()) {
            publishedLeadership = now;
            consumer.accept(new LogEvent.LeadershipChanged(now));
        }
    }

    // ---- leadership ----

    @Override
    public boolean isLeader() {
        return leaderState.isPresent();
    }

    @Override
    public void onLeaderLost() {
        leader = Optional.empty();
        publish(new Leadership.Searching(disk.term()));
    }

    @Override
    public void onElected() {
        disk.append(new Entry(disk.term(), List.of()));
        leaderState = Optional.of(new LeaderProgress(others, cluster.voters(), disk.lastIndex(), now()));
        heartbeat(disk.term());
        sync.whenDurable(this::commit);
    }

    private void heartbeat(long term) {
        leaderState.filter(_ -> disk.term() == term).ifPresent(leading -> {
            long since = now() - settings.electionMax().toNanos();
            if (leading.responsiveVotersSince(since) < followerQuorum()) {
                follow(disk.term(), Optional.empty());
                return;
            }
            Round round = leading.nextRound(now());
            others.forEach(
                    node -> send(leading, node, round, leading.follower(node).unacknowledged()));
            after(settings.heartbeat(), () -> heartbeat(term));
        });
    }

    private void follow(long term, Optional<NodeId> of) {
        boolean newTerm = term > disk.term();
        disk.enterTerm(term);
        if (isLeader() || newTerm) {
            election.resetTimeout();
        }
        election.cancel();
        Optional<LeaderProgress> previous = leaderState;
        leaderState = Optional.empty();
        if (newTerm || of.isPresent() || previous.isPresent()) {
            leader = of;
        }
        publish(leader.<Leadership>map(node -> new Leadership.Following(disk.term(), node))
                .orElseGet(() -> new Leadership.Searching(disk.term())));
        previous.ifPresent(this::endLeadership);
        of.ifPresent(node -> transfer.ifPresent(it -> transferred(it, node.equals(it.to()))));
    }

    // ---- messages ----

    /** Handles a message from another replica. */
    void receive(NodeId from, LogMessage message) {
        if (message.term() > disk.term()) {
            follow(message.term(), Optional.empty());
        }
        if (isHung() && !(message instanceof LogMessage.AppendAccepted)) {
            return;
        }
        switch (message) {
            case LogMessage.PreVoteRequest request -> election.handleRequest(from, request);
            case LogMessage.PreVoteResponse vote -> election.handleVote(from, vote);
            case LogMessage.VoteRequest request -> election.handleRequest(from, request);
            case LogMessage.VoteResponse vote -> election.handleVote(from, vote);
            case Append append -> append(from, append);
            case LogMessage.InstallSnapshot install -> install(from, install);
            case LogMessage.AppendAccepted(long term, Round round, FollowerStatus status, long index) ->
                ifLeaderIn(term, leading -> {
                    if (leading.recordResponse(from, round, status)) {
                        leading.recordMatch(from, index);
                        acknowledged(leading, from);
                    }
                });
            case LogMessage.AppendRejected(long term, Round round, FollowerStatus status, long index) ->
                ifLeaderIn(term, leading -> {
                    if (leading.recordResponse(from, round, status)) {
                        leading.recordMismatch(from, index);
                        acknowledged(leading, from);
                    }
                });
            case LogMessage.ReadIndexRequest(long _, long id) ->
                confirmCommitIndex(index -> send(from, new LogMessage.ReadIndexResponse(disk.term(), id, index)));
            case LogMessage.ReadIndexResponse(long _, long id, OptionalLong index) ->
                Optional.ofNullable(pendingReads.remove(id)).ifPresent(callback -> callback.accept(index));
            case LogMessage.TimeoutNow(long term) -> {
                if (term == disk.term()) {
                    election.takeOver();
                }
            }
            case LogMessage.Readmit(long term, long readmitted) -> {
                if (term == disk.term() && readmitted == incarnation && !disk.voter()) {
                    disk.readmit(from);
                }
            }
        }
        sync.start();
    }

    private void ifLeaderIn(long term, Consumer<LeaderProgress> action) {
        leaderState.filter(_ -> term == disk.term()).ifPresent(action);
    }

    private FollowerStatus status() {
        return new FollowerStatus(incarnation, disk.voter());
    }

    private boolean fromLeader(NodeId from, long term) {
        if (term < disk.term()) {
            return false;
        }
        follow(term, Optional.of(from));
        election.onLeaderMessage();
        return true;
    }

    private void append(NodeId from, Append append) {
        if (!fromLeader(from, append.term())) {
            // The higher term makes the sender step down.
            send(from, new LogMessage.AppendRejected(disk.term(), append.round(), status(), disk.lastIndex()));
            return;
        }
        long previous = append.previousIndex();
        boolean known = previous <= disk.baseIndex()
                || (previous <= disk.lastIndex() && disk.termAt(previous) == append.previousTerm());
        if (!known) {
            long hint = Math.min(disk.lastIndex(), previous - 1);
            send(from, new LogMessage.AppendRejected(disk.term(), append.round(), status(), hint));
            return;
        }
        disk.firstConflict(previous, append.entries())
                .filter(index -> index <= applyLoop.committed())
                .ifPresent(index -> cluster.reportViolation(
                        "%s had committed index %d, but %s overwrites it".formatted(self, index, from)));
        disk.write(previous, append.entries());
        long match = previous + append.entries().size();
        send(from, new LogMessage.AppendAccepted(disk.term(), append.round(), status(), match));
        applyLoop.commit(Math.min(append.commit(), committable(match)));
    }

    private void install(NodeId from, LogMessage.InstallSnapshot install) {
        if (!fromLeader(from, install.term())) {
            send(from, new LogMessage.AppendRejected(disk.term(), install.round(), status(), disk.lastIndex()));
            return;
        }
        applyLoop.install(install.snapshot());
        long index = install.snapshot().index();
        send(from, new LogMessage.AppendAccepted(disk.term(), install.round(), status(), index));
    }

    private void sendNew(LeaderProgress leading, Round round) {
        others.forEach(node -> send(leading, node, round, leading.follower(node).next()));
    }

    private void send(LeaderProgress leading, NodeId to, Round round, long begin) {
        LeaderProgress.Progress progress = leading.follower(to);
        if (begin <= disk.baseIndex()) {
            send(to, new LogMessage.InstallSnapshot(disk.term(), round, disk.snapshot()));
            progress.sentUpTo(disk.snapshot().index());
        } else {
            List<Entry> entries = disk.from(begin, BATCH_MAX);
            long previous = begin - 1;
            send(to, new Append(disk.term(), round, previous, disk.termAt(previous), entries, applyLoop.committed()));
            progress.sentUpTo(previous + entries.size());
        }
    }

    private void acknowledged(LeaderProgress leading, NodeId from) {
        commit();
        LeaderProgress.Progress progress = leading.follower(from);
        if (progress.next() <= disk.lastIndex()) {
            send(leading, from, leading.nextRound(now()), progress.next());
        }
        leading.readmissible(from, applyLoop.committed())
                .ifPresent(readmitted -> send(from, new LogMessage.Readmit(disk.term(), readmitted)));
        if (transfer.filter(it -> it.to().equals(from)).isPresent() && progress.match() == disk.lastIndex()) {
            send(from, new LogMessage.TimeoutNow(disk.term()));
        }
        leading.confirmed(followerQuorum()).forEach(Runnable::run);
    }

    // ---- commit and apply ----

    /** As in Ratis, a replica with a slow or stalled disk commits only what it has stored itself. */
    private long committable(long index) {
        return process.hasDiskFault() ? Math.min(index, disk.syncedIndex()) : index;
    }

    private void commit() {
        leaderState.ifPresent(leading -> {
            long index = committable(leading.quorumIndex(sync.durableIndex(), disk.voter(), quorumSize()));
            long before = applyLoop.committed();
            if (index > before && disk.termAt(index) == disk.term()) {
                for (long chosen = before + 1; chosen <= index; chosen++) {
                    cluster.chosen(chosen, disk.entry(chosen));
                }
                applyLoop.commit(index);
                sendNew(leading, leading.nextRound(now()));
            }
        });
    }

    private void applied(long index, List<Outcome> outcomes) {
        leaderState.ifPresent(leading -> {
            if (index == leading.firstIndex()) {
                leading.markReady();
                publish(new Leadership.Leading(disk.term()));
            }
            leading.finished(index)
                    .ifPresent(entry -> entry.complete(outcomes.stream()
                            .<ProposeOutcome>map(ProposeOutcome.Committed::new)
                            .toList()));
        });
    }

    // ---- GenerationLog operations ----

    void propose(Command command, CompletableFuture<ProposeOutcome> outcome) {
        int level = state().featureLevel();
        OptionalInt missing = FeatureLevels.unmetLevel(command, level);
        if (missing.isPresent()) {
            outcome.complete(new ProposeOutcome.TooNew(missing.getAsInt(), level));
            return;
        }
        if (accepting().isEmpty()) {
            outcome.complete(new ProposeOutcome.NotLeader(leader));
            return;
        }
        Command timed = settings.withTimestamp(command);
        var _ = queue.propose(timed, timed, EntryCodec.toWire(timed).getSerializedSize())
                .thenAccept(outcome::complete);
    }

    int pendingWrites() {
        return queue.pendingWrites();
    }

    private Optional<LeaderProgress> accepting() {
        return leaderState.filter(it -> it.ready() && transfer.isEmpty() && !isHung());
    }

    private CompletableFuture<List<ProposeOutcome>> appendEntry(List<Command> commands) {
        Optional<LeaderProgress> leading = accepting();
        if (leading.isEmpty()) {
            return CompletableFuture.completedFuture(
                    Collections.nCopies(commands.size(), new ProposeOutcome.NotLeader(leader)));
        }
        disk.append(new Entry(disk.term(), commands));
        CompletableFuture<List<ProposeOutcome>> outcomes = leading.get().proposed(disk.lastIndex(), commands.size());
        sendNew(leading.get(), leading.get().nextRound(now()));
        sync.whenDurable(this::commit);
        return outcomes;
    }

    /** Requests the leader's commit index. The callback gets empty if there is no leader, and may never be called. */
    void requestReadIndex(Consumer<OptionalLong> callback) {
        if (isLeader()) {
            confirmCommitIndex(callback);
        } else if (leader.isPresent()) {
            lastReadId++;
            pendingReads.put(lastReadId, callback);
            send(leader.get(), new LogMessage.ReadIndexRequest(disk.term(), lastReadId));
        } else {
            callback.accept(OptionalLong.empty());
        }
    }

    void whenApplied(long index, Runnable action) {
        applyLoop.whenApplied(index, action);
    }

    private void confirmCommitIndex(Consumer<OptionalLong> callback) {
        Optional<LeaderProgress> leading = leaderState.filter(LeaderProgress::ready);
        if (leading.isEmpty()) {
            callback.accept(OptionalLong.empty());
            return;
        }
        Round round = leading.get().nextRound(now());
        leading.get().addPendingRead(round, applyLoop.committed(), callback);
        sendNew(leading.get(), round);
        leading.get().confirmed(followerQuorum()).forEach(Runnable::run);
    }

    void transferLeadership(Optional<NodeId> to, CompletableFuture<Boolean> done) {
        Optional<LeaderProgress> leading = leaderState.filter(_ -> transfer.isEmpty());
        Optional<NodeId> target = leading.flatMap(it -> to.or(it::bestSuccessor))
                .filter(others::contains)
                .filter(cluster.voters()::contains);
        if (leading.isEmpty() || target.isEmpty()) {
            done.complete(false);
            return;
        }
        var started = new Transfer(target.get(), done);
        transfer = Optional.of(started);
        LeaderProgress.Progress progress = leading.get().follower(target.get());
        send(leading.get(), target.get(), leading.get().nextRound(now()), progress.unacknowledged());
        after(settings.transferTimeout(), () -> transferred(started, false));
    }

    private void transferred(Transfer which, boolean done) {
        if (transfer.filter(which::equals).isPresent()) {
            transfer = Optional.empty();
        }
        which.done().complete(done);
    }

    /** Steps down if this node is the leader. */
    void stepDown() {
        Optional<LeaderProgress> previous = leaderState;
        leaderState = Optional.empty();
        previous.ifPresent(this::endLeadership);
    }

    private void endLeadership(LeaderProgress previous) {
        queue.onLeadershipLost();
        previous.stepDown();
    }
}
