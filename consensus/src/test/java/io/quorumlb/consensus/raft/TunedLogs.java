package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ReplicatedLog;
import java.util.Optional;
import java.util.function.Consumer;

/** Opens real Raft logs with non-default snapshot and purge settings, for the tests of other modules. */
public final class TunedLogs {
    private TunedLogs() {}

    /**
     * Opens a log as {@link RatisLog#open} does.
     *
     * @param snapshotEntries entries after which a snapshot is taken
     * @param segmentBytes size of one file of the log
     */
    public static ReplicatedLog open(
            RaftSettings settings, long snapshotEntries, long segmentBytes, Consumer<LogEvent> events)
            throws RaftStartException {
        return RatisLog.open(
                settings, new RaftTuning(snapshotEntries, segmentBytes), Optional.empty(), _ -> true, _ -> {}, events);
    }
}
