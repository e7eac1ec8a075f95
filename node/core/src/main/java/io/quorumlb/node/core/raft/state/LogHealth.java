package io.quorumlb.node.core.raft.state;

import io.quorumlb.consensus.log.DiskLatency;

/**
 * The health of the local Raft log.
 *
 * @param disk the speed of its disk
 * @param failure the reason why the log closed permanently; empty while it is open
 */
public record LogHealth(DiskLatency disk, String failure) {
    /** The text of the slow disk condition. */
    public static final String SLOW_DISK =
            "the disk of this node's log is slow: it has taken more than a second to store an entry";

    static final LogHealth GOOD = new LogHealth(DiskLatency.NORMAL, "");

    public LogHealth with(DiskLatency latency) {
        return new LogHealth(latency, failure);
    }

    public LogHealth failed(String reason) {
        return new LogHealth(disk, reason);
    }
}
