package io.quorumlb.node.core.state.dataplane;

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
 * What the switch held when it was last read.
 *
 * @param snapshot what it held; empty if that is not known
 * @param at when all of it was read, or when it may be tried again after a failure
 * @param failure why it is not known; empty if it is
 * @param installed digests of the tables read back, by set of slots, which for a pool's own is its id
 * @param failClosed packets that were dropped because a pool had no member, when all was last read
 * @param flowModsSent flow-mods since the start
 * @param edition another number whenever something else was found than before
 * @param asked when the last reading of all began
 * @param took how long the last one took that ended
 * @param wholeAt when all of it was read at once, by an audit by parts as little as by the reading of some pools
 * @param sweep an audit by parts that has begun
 */
@RecordBuilder
public record SwitchReading(
        Optional<SwitchSnapshot> snapshot,
        MonotonicTime at,
        String failure,
        SortedMap<Integer, Digest> installed,
        long failClosed,
        long flowModsSent,
        long edition,
        MonotonicTime asked,
        Duration took,
        MonotonicTime wholeAt,
        Optional<AuditPart> sweep)
        implements SwitchReadingBuilder.With {
    private static final String NOT_YET = "not read yet";

    public SwitchReading {
        installed = Collections.unmodifiableSortedMap(new TreeMap<>(installed));
    }

    /** Returns the reading of a node that has just started: it says nothing of the switch. */
    static SwitchReading untried(MonotonicTime now) {
        return new SwitchReading(
                Optional.empty(), now, NOT_YET, new TreeMap<>(), 0, 0, 0, now, Duration.ZERO, now, Optional.empty());
    }

    /** Returns true if nobody has tried to read the switch to an end yet. */
    public boolean isUntried() {
        return failure.equals(NOT_YET);
    }

    private static long failClosed(SwitchSnapshot snapshot) {
        return snapshot.own().values().stream()
                .filter(flow -> Cookie.isKind(flow.flow().cookie(), Cookie.Kind.FAIL_CLOSE))
                .mapToLong(InstalledFlow::packets)
                .sum();
    }

    /** All of it is asked for. */
    SwitchReading asked(MonotonicTime now) {
        return with().asked(now).sweep(Optional.empty()).build();
    }

    /** A part of it is asked for. */
    SwitchReading sweeping(AuditPart begun) {
        return withSweep(Optional.of(begun));
    }

    /**
     * A part of it was read.
     *
     * @param other whether something else was found than before
     */
    SwitchReading swept(
            SwitchSnapshot now,
            SortedMap<Integer, Digest> digests,
            boolean other,
            MonotonicTime readAt,
            long flowMods) {
        Optional<AuditPart> going = sweep.map(begun -> begun.read(readAt))
                .filter(begun -> !begun.left().isEmpty());
        var next = other(now, digests, flowMods)
                .with()
                .edition(other ? edition + 1 : edition)
                .sweep(going);
        if (sweep.isPresent() && going.isEmpty()) {
            next.at(sweep.get().begun()).failClosed(failClosed(now));
        }
        return next.build();
    }

    /** It could not be read. */
    SwitchReading failed(String reason, MonotonicTime tryAt) {
        return with().snapshot(Optional.empty())
                .at(tryAt)
                .failure(reason)
                .installed(new TreeMap<>())
                .failClosed(0)
                .edition(edition + 1)
                .sweep(Optional.empty())
                .build();
    }

    /** It holds what it held before, whatever it has counted since. */
    SwitchReading same(SwitchSnapshot now, MonotonicTime readAt, long flowMods) {
        return with().snapshot(Optional.of(now))
                .at(readAt)
                .failure("")
                .failClosed(failClosed(now))
                .flowModsSent(flowMods)
                .took(readAt.since(asked))
                .wholeAt(readAt)
                .sweep(Optional.empty())
                .build();
    }

    /** It holds something else, which amounts to other digests. */
    SwitchReading other(SwitchSnapshot now, SortedMap<Integer, Digest> digests, MonotonicTime readAt, long flowMods) {
        return same(now, readAt, flowMods)
                .with()
                .installed(digests)
                .edition(edition + 1)
                .build();
    }

    /** What pools hold that were read alone is something else; when all was read last stays. */
    SwitchReading other(SwitchSnapshot now, SortedMap<Integer, Digest> digests, long flowMods) {
        return with().snapshot(Optional.of(now))
                .failure("")
                .installed(digests)
                .flowModsSent(flowMods)
                .edition(edition + 1)
                .build();
    }
}
