package io.quorumlb.node.core.raft.state;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.feature.Feature;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * This node's view of the Raft log.
 *
 * @param leadership the current leadership
 * @param leadershipSince the time of the last leadership change; failed elections do not reset it
 * @param appliedIndex the last applied index
 * @param cluster the state at that index
 * @param barrier whether that state is known to be current
 * @param barrierRequestedAt the time of the last read barrier request, or the earliest time of the next
 * @param clock the replicated clock
 * @param health the health of the local log
 * @param newPools for each pool that has been empty since its creation, the time from which that deserves a warning
 */
public record LogState(
        Leadership leadership,
        MonotonicTime leadershipSince,
        long appliedIndex,
        ClusterState cluster,
        Barrier barrier,
        MonotonicTime barrierRequestedAt,
        ReplicatedClock clock,
        LogHealth health,
        Deadlines newPools) {
    private static final Duration FROZEN_AFTER = Duration.ofSeconds(3);

    /** Whether the node has caught up since its start or its last pause. */
    public enum Barrier {
        NEEDED,
        PENDING,
        /** Requested before the last pause, so the response does not cover the time after it. */
        OUTDATED,
        PASSED;

        /** Returns true if the state may follow this one. Only a barrier that no pause has interrupted passes. */
        boolean leadsTo(Barrier next) {
            return switch (next) {
                case NEEDED -> true;
                case PENDING -> this != PASSED;
                case OUTDATED -> this == PENDING || this == OUTDATED;
                case PASSED -> this == PENDING;
            };
        }
    }

    public static LogState initial(MonotonicTime now) {
        return new LogState(
                new Leadership.Searching(0),
                now,
                0,
                ClusterState.empty(),
                Barrier.NEEDED,
                now,
                ReplicatedClock.initial(now),
                LogHealth.GOOD,
                Deadlines.NONE);
    }

    public LogState with(Leadership other, MonotonicTime now) {
        MonotonicTime since = isLeaderless() && other instanceof Leadership.Searching ? leadershipSince : now;
        return new LogState(other, since, appliedIndex, cluster, barrier, barrierRequestedAt, clock, health, newPools);
    }

    public LogState with(long index, ClusterState state) {
        return new LogState(
                leadership, leadershipSince, index, state, barrier, barrierRequestedAt, clock, health, newPools);
    }

    public LogState with(Barrier other, MonotonicTime at) {
        assert barrier.leadsTo(other) : barrier + " to " + other;
        return new LogState(leadership, leadershipSince, appliedIndex, cluster, other, at, clock, health, newPools);
    }

    public LogState with(ReplicatedClock other) {
        return new LogState(
                leadership,
                leadershipSince,
                appliedIndex,
                cluster,
                barrier,
                barrierRequestedAt,
                other,
                health,
                newPools);
    }

    public LogState with(LogHealth other) {
        return new LogState(
                leadership,
                leadershipSince,
                appliedIndex,
                cluster,
                barrier,
                barrierRequestedAt,
                clock,
                other,
                newPools);
    }

    public LogState withNewPools(Deadlines other) {
        return new LogState(
                leadership, leadershipSince, appliedIndex, cluster, barrier, barrierRequestedAt, clock, health, other);
    }

    /** Returns true if no leader is known. */
    public boolean isLeaderless() {
        return leadership instanceof Leadership.Searching;
    }

    /** Returns true if there has been no leader for longer than an election takes. */
    public boolean frozen(MonotonicTime now) {
        return isLeaderless() && now.since(leadershipSince).compareTo(FROZEN_AFTER) > 0;
    }

    /** Returns true if the node may act on its state: that is current, and {@linkplain ClusterState#meetsFloor meets the floor}. */
    public boolean caughtUp() {
        return isCurrent() && cluster.meetsFloor();
    }

    /** Returns true if a read barrier has passed since the node's start or last pause. */
    public boolean isCurrent() {
        return barrier == Barrier.PASSED;
    }

    /** Returns true if this node was elected, and its state is current. */
    public boolean leadsCurrentLog() {
        return leadership instanceof Leadership.Leading && isCurrent();
    }

    /**
     * Returns the time of the last backup, or 0 if there is none. Empty if the cluster cannot record backups, or if this
     * node may have missed one.
     */
    public OptionalLong lastBackupMillis() {
        return caughtUp() && cluster.supports(Feature.BACKUP_RECORDS)
                ? OptionalLong.of(cluster.lastBackupMillis())
                : OptionalLong.empty();
    }
}
