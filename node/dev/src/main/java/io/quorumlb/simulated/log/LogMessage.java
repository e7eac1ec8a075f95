package io.quorumlb.simulated.log;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import java.util.List;
import java.util.OptionalLong;

/** The messages between simulated replicas: Raft with pre-vote, read index and leadership transfer. */
sealed interface LogMessage {
    /** Returns the sender's term. */
    long term();

    /**
     * A log entry.
     *
     * @param term the term in which it was appended
     * @param commands empty for the no-op entry that starts a leader's term
     */
    record Entry(long term, List<Command> commands) {}

    /**
     * The state after the entry at an index.
     *
     * @param indexOffset the number of commands so far that followed another one in their entry
     */
    record Snapshot(long index, long term, long indexOffset, ClusterState state) {
        static final Snapshot NONE = new Snapshot(0, 0, 0, ClusterState.empty());
    }

    /** Numbers a leader's messages, so that a response shows how recent it is. */
    record Round(long number, long startedAtNanos) {}

    /** Requests a pre-vote for the next term. */
    record PreVoteRequest(long term, long lastIndex, long lastTerm) implements LogMessage {}

    /** The response to a pre-vote request; {@code asked} is the requester's term. */
    record PreVoteResponse(long term, long requestTerm, boolean granted) implements LogMessage {}

    /** Requests a vote in this term. */
    record VoteRequest(long term, long lastIndex, long lastTerm) implements LogMessage {}

    /** Grants or denies a vote. */
    record VoteResponse(long term, boolean granted) implements LogMessage {}

    /** Appends entries after a position that must match in both logs; a heartbeat has no entries. */
    record Append(long term, Round round, long previousIndex, long previousTerm, List<Entry> entries, long commit)
            implements LogMessage {
        public Append {
            entries = List.copyOf(entries);
        }
    }

    /** Sends a snapshot in place of purged entries. */
    record InstallSnapshot(long term, Round round, Snapshot snapshot) implements LogMessage {}

    /** Acknowledges that the sender's stored log matches the leader's up to the index. */
    record AppendAccepted(long term, Round round, FollowerStatus status, long index) implements LogMessage {}

    /** Reports a log mismatch; the leader should retry after the index. */
    record AppendRejected(long term, Round round, FollowerStatus status, long index) implements LogMessage {}

    /**
     * The state of the responding follower.
     *
     * @param incarnation the incarnation number of its process
     * @param voter false after it lost its disk
     */
    record FollowerStatus(long incarnation, boolean voter) {}

    /** Requests the leader's commit index. */
    record ReadIndexRequest(long term, long id) implements LogMessage {}

    /** The leader's commit index at the time of the request; empty if it cannot confirm one. */
    record ReadIndexResponse(long term, long id, OptionalLong index) implements LogMessage {}

    /** Tells a follower to start an election immediately, for a leadership transfer. */
    record TimeoutNow(long term) implements LogMessage {}

    /** Tells a wiped node that it has caught up and may vote again, in later terms only. */
    record Readmit(long term, long incarnation) implements LogMessage {}
}
