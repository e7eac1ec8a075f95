package io.quorumlb.node.core.ranking.state;

import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The time after a confirmed fault for which a node gets no traffic back. A fault may recur, or show only under traffic,
 * so each recurrence prolongs it.
 *
 * @param fault the fault as it was last confirmed
 * @param endedAt empty while the fault is confirmed
 */
public record HoldDown(NodeFault fault, Duration length, Optional<MonotonicTime> endedAt) {
    public static final Duration FIRST = Duration.ofSeconds(10);

    private static final Duration LONGEST = Duration.ofMinutes(10);

    /** A fault that recurs within this time after the hold-down may be periodic. */
    private static final Duration PROBATION = Duration.ofMinutes(1);

    private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(30);

    public static HoldDown first(NodeFault fault) {
        return new HoldDown(fault, FIRST, Optional.empty());
    }

    /** Returns true until the given time after the fault's end. */
    public boolean isWithin(Duration time, MonotonicTime now) {
        return endedAt.filter(end -> now.reached(end.plus(time))).isEmpty();
    }

    public boolean isRunning(MonotonicTime now) {
        return isWithin(length, now);
    }

    public boolean isForgotten(MonotonicTime now) {
        return !isWithin(length.plus(FORGOTTEN_AFTER), now);
    }

    public HoldDown ended(MonotonicTime now) {
        return endedAt.isPresent() ? this : new HoldDown(fault, length, Optional.of(now));
    }

    /** Returns this hold-down as over, unless its fault lasts. It still counts for a recurrence. */
    public HoldDown skipped(MonotonicTime now) {
        return new HoldDown(fault, length, endedAt.map(end -> end.min(now.plus(length.negated()))));
    }

    /**
     * Returns the hold-down for the same fault, confirmed now. After its end it doubles, and outlasts the time for which
     * the node was fit, so that a periodic fault gets no third chance.
     */
    public HoldDown confirmed(NodeFault again, MonotonicTime now) {
        if (isRunning(now)) {
            // A smaller fault begins the hold-down of the larger one.
            return again.share().least() < fault.share().least()
                    ? ended(now)
                    : new HoldDown(again, length, Optional.empty());
        }
        Duration wasFit = isWithin(length.plus(PROBATION), now) ? now.since(endedAt.orElseThrow()) : Duration.ZERO;
        Duration next = Collections.max(List.of(length.multipliedBy(2), wasFit.plus(wasFit.dividedBy(2))));
        return new HoldDown(again, Collections.min(List.of(next, LONGEST)), Optional.empty());
    }

    /** Returns the unconfirmed fault that stands for a running hold-down. */
    public NodeFault asFault() {
        return new NodeFault(
                fault.kind(),
                false,
                "is recovering: it " + fault.reason(),
                new NodeFault.Share(
                        0,
                        fault.share().equals(NodeFault.Share.UNKNOWN)
                                ? 100
                                : fault.share().least()));
    }
}
