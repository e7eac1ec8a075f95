package io.quorumlb.consensus.raft;

/**
 * Snapshot and segment settings of the Raft log.
 *
 * @param snapshotEntries the number of entries between snapshots, at least 1
 * @param segmentBytes the size of a log segment; whole segments are purged once a snapshot covers them
 */
record RaftTuning(long snapshotEntries, long segmentBytes) {
    /** The production values: at a few commits per second, a snapshot about every 15 minutes. */
    static final RaftTuning DEFAULT = new RaftTuning(3000, 1 << 20);
}
