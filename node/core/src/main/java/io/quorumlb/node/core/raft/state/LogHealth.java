package io.quorumlb.node.core.raft.state;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.log.LogCondition;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The health of the local Raft log.
 *
 * @param disk the speed of its disk
 * @param failure the reason why the log closed permanently; empty while it is open
 * @param conditions the problems of the open log, with their descriptions
 */
public record LogHealth(DiskLatency disk, String failure, SortedMap<LogCondition, String> conditions) {
    /** The text of the slow disk condition. */
    public static final String SLOW_DISK =
            "the disk of this node's log is slow: it has taken more than a second to store an entry";

    static final LogHealth GOOD = new LogHealth(DiskLatency.NORMAL, "", new TreeMap<>());

    public LogHealth {
        conditions = Collections.unmodifiableSortedMap(new TreeMap<>(conditions));
    }

    /** Returns the description of a condition; empty if the log does not have it. */
    public String detail(LogCondition condition) {
        return conditions.getOrDefault(condition, "");
    }

    public LogHealth with(LogCondition condition, String detail) {
        SortedMap<LogCondition, String> next = new TreeMap<>(conditions);
        next.put(condition, detail);
        next.remove(condition, "");
        return new LogHealth(disk, failure, next);
    }

    public LogHealth with(DiskLatency latency) {
        return new LogHealth(latency, failure, conditions);
    }

    public LogHealth failed(String reason) {
        return new LogHealth(disk, reason, conditions);
    }
}
