package io.quorumlb.consensus.log;

import io.quorumlb.consensus.machine.state.ClusterState;

/** An event that the Raft log delivers to the node, in order. */
public sealed interface LogEvent {
    /**
     * A command or one of Raft's own entries was applied, or a snapshot was loaded.
     *
     * @param index the index of the last command in the state; commands that share an entry have consecutive indexes
     * @param state the state after that command
     */
    record Advanced(long index, ClusterState state) implements LogEvent {}

    /** The leader changed. */
    record LeadershipChanged(Leadership leadership) implements LogEvent {}

    /** The disk became slow or recovered. The Raft log stays open. */
    record DiskLatencyChanged(DiskLatency latency) implements LogEvent {}

    /**
     * A problem began, changed or ended. The Raft log stays open.
     *
     * @param detail a readable description; empty if the problem has ended
     */
    record ConditionChanged(LogCondition condition, String detail) implements LogEvent {}

    /**
     * The Raft log closed permanently, for example because its disk is broken. The node must be restarted.
     *
     * @param fault the kind of failure
     * @param reason a readable explanation
     */
    record Failed(LogFault fault, String reason) implements LogEvent {}
}
