package io.quorumlb.node.core.state;

import io.quorumlb.consensus.log.DiskPace;

/**
 * Whether the log can do its work.
 *
 * @param disk how fast its disk is
 * @param failure why it is closed for good, for people; empty while it is open
 */
public record LogHealth(DiskPace disk, String failure) {
    /** What a node says of itself while its disk is slow: always in the same words, by which the others know it. */
    public static final String SLOW_DISK =
            "the disk of this node's log is slow: it has taken more than a second to store an entry";

    static final LogHealth GOOD = new LogHealth(DiskPace.WELL, "");

    public LogHealth with(DiskPace pace) {
        return new LogHealth(pace, failure);
    }

    public LogHealth failed(String reason) {
        return new LogHealth(disk, reason);
    }
}
