package io.quorumlb.consensus.log;

import java.time.Duration;

/**
 * The counters of this node's Raft log since the process started.
 *
 * @param syncs the number of disk syncs for log entries
 * @param syncTime the total time of those syncs
 * @param commits the writes that this node committed as the leader
 * @param commitTime the total time of those commits
 * @param elections the elections in which this node was a candidate
 * @param writesRejected the writes rejected because too many were in flight
 * @param callsRejected the calls to the Raft port that did not come from a peer
 */
public record LogStats(
        long syncs,
        Duration syncTime,
        long commits,
        Duration commitTime,
        long elections,
        long writesRejected,
        long callsRejected) {}
