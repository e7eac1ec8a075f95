package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.state.probe.MemberProbe;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * This node's own record as it was last published.
 *
 * @param content its entries
 * @param sequence of the last beat
 * @param probes of which the record speaks
 * @param pools as they were when all were last looked at
 * @param bounds greatest ages of observations as of {@code boundsAt}, by interval; an interval that came later is there as
 *     if it had been there then
 * @param boundsAt when that was
 * @param lookedAt when the ages of all observations of probes at an interval were last looked at
 * @param beat the last beat
 */
public record OwnRecord(
        VersionedRecord content,
        long sequence,
        IdMap<MemberProbe> probes,
        IdMap<Pool> pools,
        SortedMap<Duration, Duration> bounds,
        MonotonicTime boundsAt,
        SortedMap<Duration, MonotonicTime> lookedAt,
        Optional<HeardHeartbeat> beat) {
    static OwnRecord nothing(long incarnation, MonotonicTime now) {
        return new OwnRecord(
                new VersionedRecord(incarnation, 0, 0, RecordEntries.NONE),
                0,
                IdMap.empty(),
                IdMap.empty(),
                new TreeMap<>(),
                now,
                new TreeMap<>(),
                Optional.empty());
    }

    /** Returns this under another incarnation; the versions go on. */
    OwnRecord livingOn(long incarnation) {
        return new OwnRecord(
                new VersionedRecord(incarnation, content.version(), content.whole(), content.entries()),
                sequence,
                probes,
                pools,
                bounds,
                boundsAt,
                lookedAt,
                Optional.empty());
    }
}
