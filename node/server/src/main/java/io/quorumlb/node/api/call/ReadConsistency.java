package io.quorumlb.node.api.call;

import io.grpc.Context;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.state.StateWatch;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Keeps reads from returning less than this node has already reported. The Raft log acknowledges a write and notifies
 * watchers before the node's loop publishes the new state, and a follower acknowledges a write before it has applied
 * it. Thread-safe.
 */
public final class ReadConsistency {
    private static final Duration APPLY_MAX = Duration.ofSeconds(1);

    /** The additional wait of a node that has a leader: it is slow, not cut off. */
    private static final Duration SLOW_MAX = Duration.ofSeconds(4);

    /** After this time the replicated state may have forgotten a request ID. */
    private static final Duration REQUEST_RETENTION = Duration.ofMinutes(10);

    /** Short enough that a client with a timeout of 5 s gets a response from each of three nodes. */
    private static final Duration BARRIER_MAX = Duration.ofSeconds(1);

    private static final Duration BARRIER_RETRY = Duration.ofMillis(100);

    private final StateWatch watch;
    private final ReplicatedLog log;
    private final LongSupplier logIndex;
    private final LongSupplier nanoTime;
    private final ReportedRevision reported;
    private final long reportedBeforeStart;

    /** The highest revision that a write was acknowledged with. */
    private long revision;

    /**
     * Writes acknowledged with that revision but not yet visible, with the time. Node operations create no revision of
     * their own.
     */
    private final Map<RequestId, Long> pending = new HashMap<>();

    /**
     * Tracks one node.
     *
     * @param logIndex returns the last entry that this node's Raft log has applied
     */
    public ReadConsistency(
            StateWatch watch,
            ReplicatedLog log,
            LongSupplier logIndex,
            ReportedRevision reported,
            LongSupplier nanoTime) {
        this.watch = watch;
        this.log = log;
        this.logIndex = logIndex;
        this.nanoTime = nanoTime;
        this.reported = reported;
        this.reportedBeforeStart = reported.get();
    }

    /** Waits up to a second until a committed write is visible, and holds later reads back until it is. */
    public void acknowledge(RequestId request, long committed) throws InterruptedException {
        reported.raise(committed);
        // A node that is cut off from the Raft log does not catch up: one write waits for it, not every one.
        boolean visible = watch.await(
                state -> contains(state.cluster(), request, committed),
                hasAcknowledged().test(watch.current().cluster()) ? APPLY_MAX : Duration.ZERO);
        synchronized (this) {
            if (!visible && committed > revision) {
                revision = committed;
                pending.clear();
            }
            if (!visible && committed == revision) {
                pending.put(request, nanoTime.getAsLong());
            }
        }
    }

    /**
     * Returns once the published state has every write that this node acknowledged and every entry that its Raft log
     * applied.
     *
     * @throws io.grpc.StatusRuntimeException UNAVAILABLE after a second, or after five if the node has a leader
     */
    public void awaitCurrent() throws InterruptedException {
        long index = logIndex.getAsLong();
        Predicate<ClusterState> acknowledged = hasAcknowledged();
        Predicate<NodeState> current =
                state -> state.appliedIndex() >= index && acknowledged.test(state.cluster()) && !isCatchingUp(state);
        if (!watch.await(current, APPLY_MAX)
                && (watch.current().leadership() instanceof Leadership.Searching || !watch.await(current, SLOW_MAX))) {
            ClusterState cluster = watch.current().cluster();
            long written = Math.max(revision(), reportedBeforeStart);
            throw cluster.revision() < written
                    ? ApiErrors.notCaughtUp(cluster.revision(), written)
                    : ApiErrors.notCaughtUp();
        }
    }

    /**
     * Waits until this node's Raft log has applied everything that was committed before the call, through any node.
     * Call {@link #awaitCurrent} afterwards.
     *
     * @return false if no leader with a majority confirmed that within a second, or the call's deadline
     */
    public boolean passBarrier() throws InterruptedException {
        long end = barrierDeadline();
        while (!tryBarrier(end)) {
            if (end - nanoTime.getAsLong() <= BARRIER_RETRY.toNanos()) {
                return false;
            }
            Leadership before = watch.current().leadership();
            boolean _ = watch.await(state -> !state.leadership().equals(before), BARRIER_RETRY);
        }
        return true;
    }

    /** As {@link #passBarrier}, but does not wait for another leader. */
    public boolean tryBarrier() throws InterruptedException {
        return tryBarrier(barrierDeadline());
    }

    private boolean tryBarrier(long end) throws InterruptedException {
        try {
            return log.readBarrier().get(end - nanoTime.getAsLong(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException _) {
            return false;
        }
    }

    private long barrierDeadline() {
        // A quarter of a short deadline is left for the error to reach the caller.
        return nanoTime.getAsLong()
                + Optional.ofNullable(Context.current().getDeadline())
                        .map(deadline -> Math.clamp(
                                deadline.timeRemaining(TimeUnit.NANOSECONDS) / 4 * 3, 0, BARRIER_MAX.toNanos()))
                        .orElse(BARRIER_MAX.toNanos());
    }

    /**
     * A node that has started, joined or resumed may be far behind. Without a leader it serves what it has, unless it
     * reported more before its restart.
     */
    private boolean isCatchingUp(NodeState state) {
        return !state.log().isCurrent()
                && (!state.log().isLeaderless() || state.cluster().revision() < reportedBeforeStart);
    }

    private synchronized long revision() {
        return revision;
    }

    private synchronized Predicate<ClusterState> hasAcknowledged() {
        ClusterState now = watch.current().cluster();
        long minRevision = revision;
        long time = nanoTime.getAsLong();
        pending.entrySet()
                .removeIf(write -> contains(now, write.getKey(), minRevision)
                        || time - write.getValue() > REQUEST_RETENTION.toNanos());
        var requests = Map.copyOf(pending).keySet();
        return cluster -> cluster.revision() >= minRevision
                && requests.stream().allMatch(request -> contains(cluster, request, minRevision));
    }

    private static boolean contains(ClusterState cluster, RequestId request, long revision) {
        return cluster.revision() > revision
                || (cluster.revision() == revision
                        && cluster.requests().lookup(request).isPresent());
    }
}
