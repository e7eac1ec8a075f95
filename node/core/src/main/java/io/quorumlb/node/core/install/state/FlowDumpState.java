package io.quorumlb.node.core.install.state;

import io.quorumlb.maglev.Digest;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.Cookie;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of the last flow dump.
 *
 * @param snapshot the switch's contents; empty if unknown
 * @param at the time as of which all flows are known, or the retry time after a failure
 * @param failure the reason why the contents are unknown; empty if they are known
 * @param installed the digests of the tables read back, by slot set; a pool's main set has the pool's ID
 * @param failClosed the packets dropped because a pool had no member, as of the last complete audit
 * @param flowModsSent the number of flow-mods since the process started
 * @param version changes whenever a dump differs from the previous one
 * @param requested the start of the last full dump
 * @param took the duration of the last finished full dump
 * @param fullDumpAt the time of the last full dump; incremental audits and pool dumps do not count
 * @param audit the incremental audit in progress
 */
@RecordBuilder
public record FlowDumpState(
        Optional<SwitchSnapshot> snapshot,
        MonotonicTime at,
        String failure,
        SortedMap<Integer, Digest> installed,
        long failClosed,
        long flowModsSent,
        long version,
        MonotonicTime requested,
        Duration took,
        MonotonicTime fullDumpAt,
        Optional<IncrementalAudit> audit)
        implements FlowDumpStateBuilder.With {
    private static final String NOT_YET = "not read yet";

    public FlowDumpState {
        installed = Collections.unmodifiableSortedMap(new TreeMap<>(installed));
    }

    /** Returns the state of a node that has just started and has not read the switch. */
    static FlowDumpState untried(MonotonicTime now) {
        return new FlowDumpState(
                Optional.empty(), now, NOT_YET, new TreeMap<>(), 0, 0, 0, now, Duration.ZERO, now, Optional.empty());
    }

    /** Returns true if no flow dump has succeeded or failed yet. */
    public boolean isUntried() {
        return failure.equals(NOT_YET);
    }

    private static long failClosed(SwitchSnapshot snapshot) {
        return snapshot.own().values().stream()
                .filter(flow -> Cookie.isKind(flow.flow().cookie(), Cookie.Kind.FAIL_CLOSE))
                .mapToLong(InstalledFlow::packets)
                .sum();
    }

    /** Records the request of a full dump. */
    FlowDumpState requested(MonotonicTime now) {
        return with().requested(now).audit(Optional.empty()).build();
    }

    /** Records the request of one part of an incremental audit. */
    FlowDumpState auditing(IncrementalAudit progress) {
        return withAudit(Optional.of(progress));
    }

    /**
     * Records the result of one part of an incremental audit.
     *
     * @param other true if the flows differ from the previous dump
     */
    FlowDumpState partRead(
            SwitchSnapshot now,
            SortedMap<Integer, Digest> digests,
            boolean other,
            MonotonicTime readAt,
            long flowMods) {
        Optional<IncrementalAudit> remaining = audit.map(progress -> progress.read(readAt))
                .filter(progress -> !progress.remaining().isEmpty());
        var next = changed(now, digests, flowMods)
                .with()
                .version(other ? version + 1 : version)
                .audit(remaining);
        if (audit.isPresent() && remaining.isEmpty()) {
            next.at(audit.get().startedAt()).failClosed(failClosed(now));
        }
        return next.build();
    }

    /** Records a failed dump. */
    FlowDumpState failed(String reason, MonotonicTime tryAt) {
        return with().snapshot(Optional.empty())
                .at(tryAt)
                .failure(reason)
                .installed(new TreeMap<>())
                .failClosed(0)
                .version(version + 1)
                .audit(Optional.empty())
                .build();
    }

    /** Records a full dump with unchanged flows. Counters may differ. */
    FlowDumpState unchanged(SwitchSnapshot now, MonotonicTime readAt, long flowMods) {
        return with().snapshot(Optional.of(now))
                .at(readAt)
                .failure("")
                .failClosed(failClosed(now))
                .flowModsSent(flowMods)
                .took(readAt.since(requested))
                .fullDumpAt(readAt)
                .audit(Optional.empty())
                .build();
    }

    /** Records a full dump with changed flows and digests. */
    FlowDumpState changed(SwitchSnapshot now, SortedMap<Integer, Digest> digests, MonotonicTime readAt, long flowMods) {
        return unchanged(now, readAt, flowMods)
                .with()
                .installed(digests)
                .version(version + 1)
                .build();
    }

    /** Records a pool dump with changed flows. The time of the last full dump stays. */
    FlowDumpState changed(SwitchSnapshot now, SortedMap<Integer, Digest> digests, long flowMods) {
        return with().snapshot(Optional.of(now))
                .failure("")
                .installed(digests)
                .flowModsSent(flowMods)
                .version(version + 1)
                .build();
    }
}
