package io.quorumlb.consensus.raft;

import java.time.Duration;

/**
 * Snapshot and segment settings of the Raft log.
 *
 * @param snapshotEntries the minimum number of commands between snapshots, at least 1
 * @param segmentBytes the size of a log segment; whole segments are purged once a snapshot covers them
 * @param idleAfter the time without an entry after which a snapshot needs fewer commands
 */
record RaftTuning(long snapshotEntries, long segmentBytes, Duration idleAfter) {
    /** The production values: a restart replays the entries since the last snapshot, in about a millisecond each. */
    static final RaftTuning DEFAULT = new RaftTuning(1000, 1 << 20);

    RaftTuning(long snapshotEntries, long segmentBytes) {
        this(snapshotEntries, segmentBytes, Duration.ofSeconds(30));
    }
}
