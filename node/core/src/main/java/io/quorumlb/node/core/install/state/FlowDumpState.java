package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.maglev.Digest;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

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
 */
@RecordBuilder
public record FlowDumpState(
        Optional<SwitchSnapshot> snapshot,
        MonotonicTime at,
        String failure,
        IdMap<Digest> installed,
        long failClosed,
        long flowModsSent,
        long version,
        MonotonicTime requested,
        Duration took)
        implements FlowDumpStateBuilder.With {
    /** Returns the state of a node that has just started and has not read the switch. */
    static FlowDumpState untried(MonotonicTime now) {
        return new FlowDumpState(Optional.empty(), now, "not read yet", IdMap.empty(), 0, 0, 0, now, Duration.ZERO);
    }

    /** Returns true if no flow dump has succeeded or failed yet. */
    public boolean isUntried() {
        return snapshot.isEmpty() && version == 0;
    }

    private static long failClosed(SwitchSnapshot snapshot) {
        return snapshot.own().inTable(SlotFlows.TABLE).stream()
                .filter(flow -> Cookie.isKind(flow.flow().cookie(), Cookie.Kind.FAIL_CLOSE))
                .mapToLong(InstalledFlow::packets)
                .sum();
    }

    /** Records the request of a full dump. */
    FlowDumpState requested(MonotonicTime now) {
        return withRequested(now);
    }

    /** Records a failed dump. */
    FlowDumpState failed(String reason, MonotonicTime tryAt) {
        return with().snapshot(Optional.empty())
                .at(tryAt)
                .failure(reason)
                .installed(IdMap.empty())
                .failClosed(0)
                .version(version + 1)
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
                .build();
    }

    /** Records a full dump with changed flows and digests. */
    FlowDumpState changed(SwitchSnapshot now, IdMap<Digest> digests, MonotonicTime readAt, long flowMods) {
        return unchanged(now, readAt, flowMods)
                .with()
                .installed(digests)
                .version(version + 1)
                .build();
    }

    /** Records a pool dump with changed flows. The time of the last full dump stays. */
    FlowDumpState changed(SwitchSnapshot now, IdMap<Digest> digests, long flowMods) {
        return with().snapshot(Optional.of(now))
                .failure("")
                .installed(digests)
                .flowModsSent(flowMods)
                .version(version + 1)
                .build();
    }
}
