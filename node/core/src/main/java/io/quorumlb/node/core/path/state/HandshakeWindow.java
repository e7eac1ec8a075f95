package io.quorumlb.node.core.path.state;

import io.quorumlb.node.core.report.state.HandshakeCounts;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Derives the outcomes of one listener's recent handshakes from the counts of SYNs and SYN-ACKs. Time passes in
 * <em>periods</em>, each longer than a successful handshake. A SYN has failed if the period after its own brings no
 * SYN-ACK for it.
 *
 * @param periods the completed periods with an outcome, oldest first
 * @param since the start of the current period
 * @param current its counts so far
 * @param pending the SYNs of the previous period that have got no SYN-ACK in it
 * @param missedBefore the SYNs that seemed to have failed in earlier periods, halved with each period
 */
public record HandshakeWindow(
        List<Period> periods, MonotonicTime since, Counted current, long pending, double missedBefore) {
    /** A switch's count of a packet may lag by this much. */
    private static final Duration COUNTER_LAG = Duration.ofMillis(500);

    /** The client repeats its SYN after a second, and a few trials follow. */
    private static final Duration RETRY_TIME = Duration.ofMillis(1_300);

    /** The window shrinks to this length if it keeps enough handshakes, so that it follows a change soon. */
    private static final Duration LENGTH_MIN = Duration.ofSeconds(6);

    private static final int FADING = 4;
    private static final int ENOUGH = 300;
    private static final Duration LENGTH_MAX = Duration.ofSeconds(30);

    /** A silence of this many mean intervals between successes suggests that clients no longer arrive. */
    private static final int SILENT_INTERVALS = 2;

    /** The outcomes that became known at the end of a period. */
    public record Period(MonotonicTime end, HandshakeCounts counts) {}

    /**
     * Counts of packets.
     *
     * @param opened the first SYNs
     * @param accepted the SYN-ACKs
     * @param retried those of the SYN-ACKs that have followed a repeated SYN
     * @param roundTrip that of the slowest member that these clients have met
     */
    public record Counted(long opened, long accepted, long retried, Duration roundTrip) {
        public static final Counted NONE = new Counted(0, 0, 0, Duration.ZERO);

        public Counted plus(Counted other) {
            return new Counted(
                    opened + other.opened,
                    accepted + other.accepted,
                    retried + other.retried,
                    Collections.max(List.of(roundTrip, other.roundTrip)));
        }
    }

    public HandshakeWindow {
        periods = List.copyOf(periods);
    }

    public static HandshakeWindow empty(MonotonicTime since) {
        return new HandshakeWindow(List.of(), since, Counted.NONE, 0, 0);
    }

    /** Adds the counts of a flow dump, and completes the current period if it is long enough. */
    public HandshakeWindow plus(Counted more, MonotonicTime now) {
        Counted all = current.plus(more);
        Duration delay = COUNTER_LAG.plus(all.roundTrip.multipliedBy(2));
        if (!now.reached(since.plus(delay).plus(RETRY_TIME))) {
            return new HandshakeWindow(periods, since, all, pending, missedBefore);
        }
        // Only the SYN-ACKs that can be late, with a margin, and those in excess belong to the previous period.
        long lateMillis = COUNTER_LAG.plus(all.roundTrip).toMillis() * 3 / 2;
        long late = all.retried
                + Math.ceilDiv(all.accepted * lateMillis, now.since(since).toMillis());
        long answered = Math.min(Math.min(pending, all.accepted), Math.max(late, all.accepted - all.opened));
        long succeeded = Math.min(all.accepted, answered + all.opened);
        long retried = Math.min(all.retried, succeeded);
        // A burst of clients at a period's end also looks like that, but failures recur.
        long missing = pending - answered;
        long failed = Math.max(pending - all.accepted, Math.min(missing, (long) (2 * missedBefore)));
        List<Period> next = new ArrayList<>(periods);
        // The failures of the last clients must not outlast their successes in the window.
        add(next, all.opened == 0 ? since : now, new HandshakeCounts(0, 0, failed));
        add(next, now, new HandshakeCounts(succeeded - retried, retried, 0));
        long stillPending = answered + all.opened - succeeded;
        if (all.accepted >= all.opened) {
            // Old failures would otherwise pass from period to period, and show when the clients stop.
            stillPending -= stillPending / FADING;
        }
        return new HandshakeWindow(
                recent(next, now),
                now,
                new Counted(0, 0, 0, stillPending > 0 ? all.roundTrip : Duration.ZERO),
                stillPending,
                missing + missedBefore / 2);
    }

    private static void add(List<Period> periods, MonotonicTime end, HandshakeCounts counts) {
        if (!periods.isEmpty() && periods.getLast().end.equals(end)) {
            periods.add(new Period(end, periods.removeLast().counts.plus(counts)));
        } else if (counts.total() > 0) {
            periods.add(new Period(end, counts));
        }
    }

    private static List<Period> recent(List<Period> periods, MonotonicTime now) {
        long total = 0;
        int first = periods.size();
        while (first > 0) {
            Period older = periods.get(first - 1);
            if (now.reached(older.end.plus(total >= ENOUGH ? LENGTH_MIN : LENGTH_MAX))) {
                break;
            }
            total += older.counts.total();
            first--;
        }
        // The clients of a busy listener have gone to another node, whose figures now describe it.
        boolean deserted = total >= ENOUGH && now.reached(periods.getLast().end.plus(LENGTH_MIN));
        return deserted ? List.of() : periods.subList(first, periods.size());
    }

    /** Returns true if nothing is left to report or to wait for. */
    public boolean isEmpty() {
        return periods.isEmpty() && pending == 0 && current.equals(Counted.NONE);
    }

    /** Returns the outcomes as of the end of the last period. */
    public HandshakeReport report() {
        HandshakeCounts counts =
                periods.stream().map(Period::counts).reduce(HandshakeCounts.NONE, HandshakeCounts::plus);
        return new HandshakeReport(
                counts, counts.succeeded() > 0 && !counts.areTooFew() && isAccepting(counts.succeeded()));
    }

    private boolean isAccepting(long succeeded) {
        Period last = periods.getLast();
        Duration usual = LENGTH_MAX.multipliedBy(SILENT_INTERVALS).dividedBy(succeeded);
        return last.counts.succeeded() > 0 && since.since(last.end).compareTo(usual) <= 0;
    }
}
