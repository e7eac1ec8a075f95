package io.quorumlb.consensus.raft;

import io.grpc.ServerServiceDefinition;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.log.LogStats;
import io.quorumlb.consensus.log.ProposalQueue;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.RaftMembers;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.GroupCodec;
import io.quorumlb.proto.v1.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated log, implemented as an Apache Ratis group. Its voters follow the committed membership.
 *
 * <p>{@link #propose} returns {@code NotLeader} if nothing was written and the caller should retry: on a follower, on a
 * new leader that has not yet committed an entry in its term, on a leader that is stepping down, and on a leader with
 * 1024 pending proposals. The outcome names the leader if another node is known to lead. It returns {@code Unknown} if
 * the proposal reached the local log and then timed out after 3 s or lost its leader.
 *
 * <p>Commands that queue up share an entry ({@link ProposalQueue}). Each has its own index in {@link LogEvent.Advanced},
 * so that index runs ahead of Ratis' own.
 *
 * <p>{@link #readBarrier} applies the leader's commit index and confirms the leader with a majority of the voters, all
 * within 2 s; see {@link ReadBarrier}.
 *
 * <p>A paused process rejoins automatically when it resumes, however long the pause was.
 *
 * <p>A node that lost its directory must not restart under its old ID. The current leader would not resend entries that
 * it believes the node has, so the node would stay without state, and the node could vote twice in one term. It must be
 * removed and added again. Until that is ruled out, a node with an empty log does not respond; see {@link EmptyLogGate}.
 */
public final class RatisLog implements ReplicatedLog {
    private static final Logger LOG = LoggerFactory.getLogger(RatisLog.class);
    private static final Duration PROPOSE_TIMEOUT = Duration.ofSeconds(3);

    /** The time for which retries wait for a write's first entry instead of appending another. */
    private static final Duration PENDING_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    private static final int CHECKS_PER_ELECTION = 4;
    private static final int REPLAY_POLL_MILLIS = 5;

    private final RaftSettings settings;
    private final RaftGroupId group;
    private final EventStream events;
    private final LeadershipTracker leadership;
    private final PendingProposals submissions;
    private final PendingWrites writes = new PendingWrites(this::enqueue);
    private final RaftMembership membership;
    private final RatisStateMachine stateMachine;
    private final RaftPortAuthenticator authenticator;
    private final RaftServer server;
    private final long storedCommitIndex;
    private final RaftLeadershipTransfer leadershipTransfer;
    private final ElectionGate elections;
    private final ReadBarrier barrier;
    private final DiskMonitor disk;
    private final LogReserve reserve;
    private final VoteFile votes;
    private final ServerWatchdog watchdog;
    private final StalledConnections connections;
    private final IdleSnapshots idleSnapshots;
    private final MonitorFailures monitorFailures = new MonitorFailures();
    private final QuietSchedule configurationChecks = new QuietSchedule();
    private final ScheduledExecutorService monitor = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("raft-watch").factory());
    /**
     * Ratis may block a caller while an election holds its lock, and completes futures on threads that it needs itself.
     */
    private final Executor threads =
            task -> Thread.ofVirtual().name("raft-request").start(task);

    private final ProposalQueue<LogEntry> queue = new ProposalQueue<>(this::append, threads);
    private final LongAdder commits = new LongAdder();
    private final LongAdder commitNanos = new LongAdder();

    private RatisLog(
            RaftSettings settings,
            RaftTuning tuning,
            Optional<RaftTls> tls,
            Predicate<String> isFirstLog,
            Consumer<RejectedPeer> rejectionListener,
            Consumer<LogEvent> consumer)
            throws RaftStartException {
        this.settings = settings;
        group = RatisServers.groupId(settings);
        events = new EventStream(event -> {
            if (event instanceof LogEvent.LeadershipChanged(var now) && !(now instanceof Leadership.Leading)) {
                queue.onLeadershipLost();
            }
            consumer.accept(event);
        });
        leadership = new LeadershipTracker(
                settings.self(), events, settings.electionMax().multipliedBy(2));
        submissions = new PendingProposals();
        membership = new RaftMembership(settings, submissions, threads);
        reserve = new LogReserve(settings.groupDirectory(), events);
        Path log = settings.groupDirectory().resolve("current");
        // A vote takes two syncs.
        votes = new VoteFile(log, settings.electionMin().dividedBy(2));
        stateMachine = new RatisStateMachine(
                new SnapshotStore(settings.directory(), settings.identity()),
                new StateCopies(settings),
                reserve,
                tuning,
                events,
                leadership,
                submissions,
                membership);
        var calls = new PeerCalls(new LostCommits(stateMachine, events)::onAppend);
        watchdog = new ServerWatchdog(stateMachine, calls, events);
        var emptyLog = new EmptyLogGate(settings.start(), stateMachine::hasEntries, isFirstLog);
        // The port opens before the start is complete, so the first requests wait; see ListenerTimer.
        var started = new CompletableFuture<Boolean>();
        authenticator = new RaftPortAuthenticator(
                settings,
                tls,
                stateMachine::peerStatus,
                sender -> started.join() && emptyLog.test(sender),
                rejectionListener);
        try {
            server = RatisServers.start(
                    settings, tuning, READ_TIMEOUT, stateMachine, reserve, votes, calls, tls, authenticator);
            started.complete(true);
        } finally {
            if (started.complete(false)) {
                votes.close();
                reserve.close();
            }
        }
        storedCommitIndex = commitIndex();
        leadershipTransfer = new RaftLeadershipTransfer(settings, server, stateMachine, submissions, threads);
        elections = new ElectionGate(settings, submissions);
        connections = new StalledConnections(threads);
        idleSnapshots = new IdleSnapshots(stateMachine, submissions, tuning.idleAfter());
        barrier = new ReadBarrier(this::applyReadIndex, threads);
        disk = new DiskMonitor(settings.directory(), log, reserve, votes, events);
    }

    /**
     * Checks quickly that the directory is writable, and that no other server uses it or the port.
     *
     * @throws RaftStartException as {@link #open} would
     */
    public static void requireAvailable(RaftSettings settings) throws RaftStartException {
        RatisServers.requireAvailable(settings);
    }

    /**
     * Opens the Raft log and joins the group. The state of an on-disk snapshot is published before this method returns;
     * later entries follow in the background.
     *
     * @param tls the TLS configuration between nodes; empty for plain text
     * @param isFirstLog asks the named node whether this may be the local node's first log; called only while the log is
     *     empty, from many threads, and may block
     * @param rejectionListener receives each caller rejected at the Raft port; called from many threads, must not block
     * @param events receives every event on Raft threads; must neither block nor close the log
     * @throws RaftStartException naming the directory or port and the next step; nothing is left running
     */
    public static RatisLog open(
            RaftSettings settings,
            Optional<RaftTls> tls,
            Predicate<String> isFirstLog,
            Consumer<RejectedPeer> rejectionListener,
            Consumer<LogEvent> events)
            throws RaftStartException {
        return open(settings, RaftTuning.DEFAULT, tls, isFirstLog, rejectionListener, events);
    }

    static RatisLog open(
            RaftSettings settings,
            RaftTuning tuning,
            Optional<RaftTls> tls,
            Predicate<String> isFirstLog,
            Consumer<RejectedPeer> rejectionListener,
            Consumer<LogEvent> events)
            throws RaftStartException {
        RatisLog log = new RatisLog(settings, tuning, tls, isFirstLog, rejectionListener, events);
        log.disk.start();
        log.watchdog.start();
        long period = Math.max(1, settings.electionMin().toMillis() / CHECKS_PER_ELECTION);
        var _ = log.monitor.scheduleWithFixedDelay(log::check, 0, period, TimeUnit.MILLISECONDS);
        LOG.info(
                "opened the Raft log of cluster {}: node {} of {}, directory {}",
                settings.clusterId(),
                settings.self(),
                settings.peers(),
                settings.directory());
        return log;
    }

    /**
     * Waits until the entries that were committed in the stored log have been published, or the log has failed. A node
     * that served before then would show states that it had left long ago.
     */
    public void awaitReplay() throws InterruptedException {
        while (events.isLive()
                && stateMachine
                        .info()
                        .filter(info -> info.getLastAppliedIndex() < storedCommitIndex)
                        .isPresent()) {
            TimeUnit.MILLISECONDS.sleep(REPLAY_POLL_MILLIS);
        }
    }

    /** Serves further gRPC services on the Raft port, in place of earlier ones. They must authenticate their callers. */
    public void serve(List<ServerServiceDefinition> services, int requestBytesMax) {
        authenticator.bridged().serve(services, requestBytesMax);
    }

    /** Lets the node's other files below a directory use the log's reserved space. */
    public void shareReserve(Path directory) throws IOException {
        reserve.cover(directory);
    }

    DiskMonitor disk() {
        return disk;
    }

    private long commitIndex() {
        try {
            return division().getRaftLog().getLastCommittedIndex();
        } catch (IOException _) {
            return RaftLog.INVALID_LOG_INDEX;
        }
    }

    private void check() {
        try {
            stateMachine.info().ifPresent(this::check);
            monitorFailures.onSuccess();
        } catch (RuntimeException e) {
            if (monitorFailures.onFailure(System.nanoTime())) {
                events.fail(LogFault.OTHER, "the Raft server monitor failed (%s): restart the node".formatted(e));
                throw e;
            }
            LOG.debug("a check of the Raft server failed and will be repeated", e);
        }
    }

    private void check(DivisionInfo info) {
        if (info.isAlive()) {
            leadership.check(info);
            try {
                RaftServer.Division division = division();
                checkDisk(division.getRaftLog());
                if (configurationChecks.isDue(position(division), membership.isSettled(), System.nanoTime())) {
                    membership.check(division, leadershipTransfer);
                    elections.check(division);
                }
                connections.check(division);
                idleSnapshots.check(division, System.nanoTime());
            } catch (IOException e) {
                LOG.debug("the membership check failed and will be repeated", e);
            }
            if (elections.missedElection(info)) {
                events.fail(
                        LogFault.OTHER,
                        "the node was promoted while the leader failed and cannot start an election: restart the node");
            }
        } else {
            events.publishStopped(
                    settings.directory(),
                    "the Raft server stopped unexpectedly: find its last error in the node's log output, then restart the node");
        }
    }

    /** Returns a value that changes with each entry, term and role, and so with anything that needs a membership step. */
    private static List<Object> position(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        return List.of(
                info.getCurrentTerm(),
                info.getCurrentRole(),
                info.getLastAppliedIndex(),
                division.getRaftLog().getNextIndex());
    }

    RaftServer.Division division() throws IOException {
        return server.getDivision(group);
    }

    private void checkDisk(RaftLog log) {
        long last = Optional.ofNullable(log.getLastEntryTermIndex())
                .map(TermIndex::getIndex)
                .orElse(RaftLog.INVALID_LOG_INDEX);
        disk.check(System.nanoTime(), log.getFlushIndex(), last);
    }

    @Override
    public CompletableFuture<ProposeOutcome> propose(Command command) {
        int committed = stateMachine.featureLevel();
        OptionalInt missing = FeatureLevels.unmetLevel(command, committed);
        if (missing.isPresent()) {
            return CompletableFuture.completedFuture(new ProposeOutcome.TooNew(missing.getAsInt(), committed));
        }
        Optional<NodeId> otherLeader = stateMachine
                .info()
                .filter(info -> info.isAlive() && info.isFollower())
                .map(DivisionInfo::getLeaderId)
                .map(PeerIds::node)
                .filter(node -> !node.equals(settings.self()));
        if (otherLeader.isPresent()) {
            return CompletableFuture.completedFuture(new ProposeOutcome.NotLeader(otherLeader));
        }
        return writes.propose(command)
                .completeOnTimeout(PendingProposals.TIMED_OUT, PROPOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(outcome -> outcome, threads);
    }

    private CompletableFuture<ProposeOutcome> enqueue(Command command) {
        long start = System.nanoTime();
        // The planner has no clock, so the leader sets the time that all nodes record.
        LogEntry wire = EntryCodec.toWire(command.proposedAt(System.currentTimeMillis()));
        return queue.propose(command, wire, wire.getSerializedSize()).thenApply(outcome -> {
            if (outcome instanceof ProposeOutcome.Committed) {
                commits.increment();
                commitNanos.add(System.nanoTime() - start);
            }
            return outcome;
        });
    }

    private CompletableFuture<List<ProposeOutcome>> append(List<LogEntry> commands) {
        long call = submissions.begin();
        Message entry =
                Message.valueOf(ByteString.copyFrom(GroupCodec.toWire(commands).toByteArray()));
        return submit(call, entry, RaftClientRequest.writeRequestType())
                .orTimeout(PENDING_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handle((reply, failure) -> submissions.end(call, commands.size(), reply, failure));
    }

    @Override
    public int pendingWrites() {
        return queue.pendingWrites();
    }

    @Override
    public CompletableFuture<Boolean> readBarrier() {
        try {
            return barrier.await(division())
                    .orTimeout(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .handleAsync((passed, failure) -> failure == null && passed, threads);
        } catch (IOException _) {
            return CompletableFuture.completedFuture(false);
        }
    }

    private CompletableFuture<Boolean> applyReadIndex() {
        return submit(submissions.nextCall(), Message.EMPTY, RaftClientRequest.readRequestType())
                .handleAsync((reply, failure) -> failure == null && reply.isSuccess(), threads);
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(Optional<NodeId> to) {
        boolean unready =
                stateMachine.info().filter(DivisionInfo::isLeaderReady).isEmpty();
        return events.isStalled() || unready ? leadershipTransfer.force(to) : leadershipTransfer.to(to);
    }

    CompletableFuture<RaftClientReply> submit(long call, Message message, RaftClientRequest.Type type) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(submissions.client())
                .setServerId(server.getId())
                .setGroupId(group)
                .setCallId(call)
                .setMessage(message)
                .setType(type)
                .build();
        return CompletableFuture.completedFuture(request).thenComposeAsync(this::submit, threads);
    }

    private CompletableFuture<RaftClientReply> submit(RaftClientRequest request) {
        try {
            return server.submitClientRequestAsync(request);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** Returns the nodes in Raft's own configuration by address, {@code host:port}; empty once the log is closed. */
    public Map<String, NodeId> configuredPeers() {
        try {
            RaftConfiguration configuration = division().getRaftConf();
            return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                    .flatMap(role -> configuration.getAllPeers(role).stream())
                    .collect(Collectors.toMap(
                            RaftPeer::getAddress, peer -> PeerIds.node(peer.getId()), (first, _) -> first));
        } catch (IOException _) {
            return Map.of();
        }
    }

    /** Returns how Raft's own configuration differs from the committed nodes. */
    public RaftMembers members() {
        return membership.members();
    }

    /** Returns this server's Ratis metrics since it started. */
    public LogStats figures() {
        SortedMap<String, Double> values = RaftMetrics.read(server.getId().toString());
        return new LogStats(
                count(values, "log_worker.syncTime.count"),
                seconds(values, "log_worker.syncTime.seconds"),
                commits.sum(),
                Duration.ofNanos(commitNanos.sum()),
                count(values, "leader_election.electionCount"),
                queue.rejected() + count(values, "server.numResourceLimitHits"),
                authenticator.rejectedCount());
    }

    private static long count(SortedMap<String, Double> values, String name) {
        return values.getOrDefault(name, 0.0).longValue();
    }

    private static Duration seconds(SortedMap<String, Double> values, String name) {
        return Duration.ofNanos((long) (values.getOrDefault(name, 0.0) * TimeUnit.SECONDS.toNanos(1)));
    }

    @Override
    public void close() {
        events.close();
        Duration timeout = events.isStalled() ? RatisServers.STALLED_CLOSE_TIMEOUT : RatisServers.CLOSE_TIMEOUT;
        monitor.shutdownNow();
        watchdog.close();
        RatisServers.close(server, timeout);
        disk.stop(timeout);
        votes.close();
        reserve.close();
    }
}
