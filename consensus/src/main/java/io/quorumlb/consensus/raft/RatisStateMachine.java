package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.GroupCodec;
import io.quorumlb.consensus.wire.UnreadableEntryException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries to the replicated state.
 *
 * <p>Ratis applies entries, takes snapshots and loads installed snapshots on one thread; the other callbacks can come
 * from any thread.
 */
final class RatisStateMachine extends BaseStateMachine {
    /** A snapshot of an idle log delays no entry, so it needs this many times fewer commands. */
    static final int IDLE_FACTOR = 20;

    /** With fewer members, encoding a snapshot takes a few milliseconds. */
    static final int BACKGROUND_MEMBERS_MIN = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);
    private static final long SNAPSHOT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration RELOAD_LIMIT = Duration.ofSeconds(30);

    private final EventStream events;
    private final LeadershipTracker leadership;
    private final PendingProposals submissions;
    private final RaftMembership membership;
    private final SnapshotStore snapshots;
    private final StateCopies copies;
    private final LogReserve reserve;
    private final RaftTuning tuning;
    /** Set by {@link #initialize}, before Ratis starts its threads. */
    private volatile @Nullable StorageSync sync;
    /** The time of the last failed snapshot; used only by the apply thread. */
    private OptionalLong snapshotFailedAt = OptionalLong.empty();
    /** Written only by the apply thread. */
    private volatile ClusterState state = ClusterState.empty();
    /** See {@link SnapshotStore.Snapshot#indexOffset}; used only by the apply thread. */
    private long indexOffset;
    /** The index of the last command in the newest snapshot; used only by the apply thread. */
    private long snapshotIndex;
    /** The snapshot that another thread encodes; used only by the apply thread. */
    private Optional<CompletableFuture<SnapshotStore.Encoded>> encoding = Optional.empty();

    /** The state with the entry that it belongs to, for other threads. */
    private volatile SnapshotStore.Snapshot lastApplied =
            new SnapshotStore.Snapshot(SnapshotStore.INITIAL_ENTRY, 0, ClusterState.empty());

    /** The Raft log index of the snapshot that was loaded last. */
    private volatile long loadedIndex = RaftLog.INVALID_LOG_INDEX;

    private volatile long idleAt = RaftLog.INVALID_LOG_INDEX;

    RatisStateMachine(
            SnapshotStore snapshots,
            StateCopies copies,
            LogReserve reserve,
            RaftTuning tuning,
            EventStream events,
            LeadershipTracker leadership,
            PendingProposals submissions,
            RaftMembership membership) {
        this.snapshots = snapshots;
        this.copies = copies;
        this.reserve = reserve;
        this.tuning = tuning;
        this.events = events;
        this.leadership = leadership;
        this.submissions = submissions;
        this.membership = membership;
    }

    /** Returns the feature level in the state that this node has applied. */
    int featureLevel() {
        return state.featureLevel();
    }

    long revision() {
        return state.revision();
    }

    /** Saves the applied state, which the leader lacks. Returns the result as text for the operator. */
    String saveLostState() {
        return copies.saveLost(lastApplied);
    }

    /** Returns the server's division info; empty until the server is running. */
    Optional<DivisionInfo> info() {
        return division().map(RaftServer.Division::getInfo);
    }

    /** Returns true if the server has started, and has more than the empty initial snapshot. */
    boolean hasEntries() {
        return division()
                .filter(started -> started.getInfo().getLifeCycleState().isRunning())
                .filter(started -> started.getRaftLog().getNextIndex() > SnapshotStore.INITIAL_ENTRY.getIndex() + 1)
                .isPresent();
    }

    PeerStatus peerStatus(String peer) {
        return division().map(started -> membership.status(started, peer)).orElse(PeerStatus.UNKNOWN);
    }

    Optional<RaftServer.Division> division() {
        RaftServer server = getServer().getNow(null);
        try {
            return server == null ? Optional.empty() : Optional.of(server.getDivision(getGroupId()));
        } catch (IOException e) {
            LOG.debug("no division yet", e);
            return Optional.empty();
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        sync = new StorageSync(storage.getStorageDir().getRoot().toPath());
        super.initialize(server, group, storage);
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            snapshots.init(storage);
                            sync().forceDirectories();
                            load();
                        },
                        IOException.class);
    }

    /** Returns the fsync helper for this server's storage; valid once the server has started. */
    StorageSync sync() {
        return Objects.requireNonNull(sync, "the state machine is not initialized");
    }

    /** Called before each flush of the Raft log, on the log writer's thread. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        try {
            sync().forceNewSegments();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Called when a snapshot has been received: the last callback before Ratis publishes it and purges the Raft log.
     */
    @Override
    public void pause() {
        try {
            copies.saveReplaced(lastApplied);
            sync().forceReceivedSnapshot();
        } catch (IOException e) {
            notifyLogFailed(e, null);
            throw new UncheckedIOException(e);
        }
        SnapshotPause.begin(getLifeCycle(), this::isReloaded, RELOAD_LIMIT);
    }

    private boolean isReloaded() {
        return info().stream().allMatch(division -> division.getLastAppliedIndex() >= loadedIndex);
    }

    @Override
    public void reinitialize() throws IOException {
        try {
            getLifeCycle().startAndTransition(this::load, IOException.class);
        } catch (IOException e) {
            events.fail(LogFault.OTHER, "the leader's %s".formatted(e.getMessage()));
            throw e;
        }
        LOG.info("loaded the leader's snapshot at {}", getLastAppliedTermIndex());
    }

    private void load() throws IOException {
        encoding = Optional.empty();
        Optional<SnapshotStore.Snapshot> snapshot = snapshots.load();
        if (snapshot.isPresent()) {
            lastApplied = snapshot.get();
            state = snapshot.get().state();
            reserve.onApplied(
                    state, snapshots.storage().getLatestSnapshot().getFile().getFileSize());
            indexOffset = snapshot.get().indexOffset();
            snapshotIndex = snapshot.get().index();
            events.publish(new LogEvent.Advanced(snapshotIndex, state));
            setLastAppliedTermIndex(snapshot.get().at());
            loadedIndex = snapshot.get().at().getIndex();
            membership.applied(snapshot.get().at().getIndex(), state.nodes());
        }
    }

    /** Records that no entry has followed this one for a while. */
    void markIdle(long index) {
        idleAt = index;
    }

    /** Takes a snapshot. If it is too early or there is no space, the log keeps its entries and Ratis calls again. */
    @Override
    public long takeSnapshot() {
        long now = System.nanoTime();
        if (snapshotFailedAt.isPresent() && now - snapshotFailedAt.getAsLong() < SNAPSHOT_RETRY_NANOS) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        TermIndex at = getLastAppliedTermIndex();
        var snapshot = new SnapshotStore.Snapshot(at, indexOffset, state);
        long commands = (snapshot.index() - snapshotIndex) * (at.getIndex() == idleAt ? IDLE_FACTOR : 1);
        boolean due = commands >= tuning.snapshotEntries() && SnapshotStore.isWorthSaving(state, commands);
        if (!due && !reserve.needsSnapshot()) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        return encode(snapshot).map(encoded -> save(encoded, now)).orElse(RaftLog.INVALID_LOG_INDEX);
    }

    /**
     * Returns a snapshot to store now. A large state of a busy log is encoded on another thread, so that entries are
     * applied meanwhile; a later call returns it.
     */
    private Optional<SnapshotStore.Encoded> encode(SnapshotStore.Snapshot current) {
        if (current.at().getIndex() == idleAt || state.model().members().size() < BACKGROUND_MEMBERS_MIN) {
            encoding = Optional.empty();
            return Optional.of(new SnapshotStore.Encoded(current));
        }
        if (encoding.isEmpty()) {
            encoding = Optional.of(CompletableFuture.supplyAsync(
                    () -> new SnapshotStore.Encoded(current),
                    task -> Thread.ofPlatform().daemon().name("snapshot").start(task)));
        }
        Optional<CompletableFuture<SnapshotStore.Encoded>> done = encoding.filter(CompletableFuture::isDone);
        if (done.isPresent()) {
            encoding = Optional.empty();
        }
        return done.map(CompletableFuture::join);
    }

    private long save(SnapshotStore.Encoded encoded, long now) {
        try {
            snapshots.save(encoded);
            // The purge that follows may delete the entry with the voters.
            sync().forceMetadata();
            snapshotFailedAt = OptionalLong.empty();
            snapshotIndex = encoded.snapshot.index();
            return encoded.snapshot.at().getIndex();
        } catch (IOException e) {
            if (snapshotFailedAt.isEmpty()) {
                LOG.warn(
                        "cannot store a snapshot, so the Raft log keeps growing: {}",
                        LogDisk.describeFailure(snapshots.directory(), e));
            }
            snapshotFailedAt = OptionalLong.of(now);
            return RaftLog.INVALID_LOG_INDEX;
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots.storage();
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        Optional.ofNullable(transaction.getClientRequest()).ifPresent(submissions::appending);
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = Objects.requireNonNull(transaction.getLogEntry());
        List<Command> commands;
        try {
            commands = GroupCodec.parse(
                    entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
        } catch (UnreadableEntryException e) {
            events.fail(
                    LogFault.OTHER,
                    "cannot apply Raft log entry %d: %s; start a version that supports it"
                            .formatted(entry.getIndex(), e.getMessage()));
            throw e;
        }
        List<ApplyResult> results = new ArrayList<>();
        for (Command command : commands) {
            results.add(StateMachine.applyCommitted(state, command));
            state = results.getLast().state();
        }
        reserve.onApplied(state, entry.getSerializedSize());
        // Published together, so that the node handles the entry in one step.
        for (ApplyResult earlier : results.subList(0, results.size() - 1)) {
            events.publish(new LogEvent.Advanced(entry.getIndex() + indexOffset, earlier.state()));
            indexOffset++;
        }
        recordApplied(entry.getTerm(), entry.getIndex());
        byte[] outcomes =
                GroupCodec.toBytes(results.stream().map(ApplyResult::outcome).toList());
        return CompletableFuture.completedFuture(Message.valueOf(ByteString.copyFrom(outcomes)));
    }

    /** Called for Ratis' internal entries. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        recordApplied(term, index);
    }

    private void recordApplied(long term, long index) {
        lastApplied = new SnapshotStore.Snapshot(TermIndex.valueOf(term, index), indexOffset, state);
        // A read barrier passes once the index is updated, so the node must have the state by then.
        events.publish(new LogEvent.Advanced(index + indexOffset, state));
        updateLastAppliedTermIndex(term, index);
        membership.applied(index, state.nodes());
    }

    /** Responds to a read barrier, which needs no data. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, @Nullable RaftPeerId leader) {
        info().ifPresent(server -> {
            if (leader == null) {
                leadership.onLeadershipLost(server.getCurrentTerm());
            } else {
                leadership.onLeaderFound(leader, server.getCurrentTerm());
            }
        });
    }

    @Override
    public void notifyLeaderReady() {
        info().filter(DivisionInfo::isLeader).ifPresent(server -> leadership.onLeaderReady(server.getCurrentTerm()));
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        info().ifPresent(server -> leadership.onLeadershipLost(server.getCurrentTerm()));
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        events.fail(LogFault.DISK, LogDisk.describeFailure(snapshots.directory(), cause));
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean all) {
        events.publishStopped(snapshots.directory(), "the Raft server shut itself down: restart the node");
    }
}
