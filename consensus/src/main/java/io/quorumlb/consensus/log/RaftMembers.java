package io.quorumlb.consensus.log;

import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Compares Raft's own configuration, as this node has it, with the committed nodes.
 *
 * @param voterDifferences one message for each peer that votes in only one of the two; empty if they agree
 * @param differingFor how long the voters have differed without interruption
 * @param unreplicated nodes whose data directory is committed but which are not in Raft's configuration
 */
public record RaftMembers(List<String> voterDifferences, Duration differingFor, SortedSet<NodeId> unreplicated) {
    /** The result when Raft's configuration equals the committed nodes. */
    public static final RaftMembers AS_COMMITTED = new RaftMembers(List.of(), Duration.ZERO, new TreeSet<>());

    public RaftMembers {
        voterDifferences = List.copyOf(voterDifferences);
        unreplicated = Collections.unmodifiableSortedSet(new TreeSet<>(unreplicated));
    }
}
