package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.balance.state.PoolCounts;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * This node's own record as last published.
 *
 * @param content its entries
 * @param sequence the sequence number of the last heartbeat
 * @param probes the probe states that the record reflects
 * @param counts the connection counts that it reflects, by pool ID
 * @param handshakes the reports on handshakes that it reflects, by listener ID
 * @param reportInputs the inputs of its pool reports; empty before the first
 * @param pools the pools at the last full scan
 * @param bounds the maximum observation ages as of {@code boundsAt}, by probe interval; later intervals are backdated
 *     to that time
 * @param boundsAt the reference time of the bounds
 * @param scannedAt the time of the last full scan of each probe interval
 * @param heartbeat the last heartbeat
 */
public record OwnRecord(
        VersionedRecord content,
        long sequence,
        IdMap<MemberProbe> probes,
        IdMap<PoolCounts> counts,
        IdMap<HandshakeReport> handshakes,
        Optional<PoolReportInputs> reportInputs,
        IdMap<Pool> pools,
        SortedMap<Duration, Duration> bounds,
        MonotonicTime boundsAt,
        SortedMap<Duration, MonotonicTime> scannedAt,
        Optional<ReceivedHeartbeat> heartbeat) {
    static OwnRecord empty(long incarnation, MonotonicTime now) {
        return new OwnRecord(
                new VersionedRecord(incarnation, 0, 0, RecordEntries.NONE),
                0,
                IdMap.empty(),
                IdMap.empty(),
                IdMap.empty(),
                Optional.empty(),
                IdMap.empty(),
                new TreeMap<>(),
                now,
                new TreeMap<>(),
                Optional.empty());
    }

    /** Returns this record under a new incarnation. Version numbers continue. */
    OwnRecord withIncarnation(long incarnation) {
        return new OwnRecord(
                new VersionedRecord(incarnation, content.version(), content.finalVersion(), content.entries()),
                sequence,
                probes,
                counts,
                handshakes,
                reportInputs,
                pools,
                bounds,
                boundsAt,
                scannedAt,
                Optional.empty());
    }
}
