package io.quorumlb.node.core.ranking.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * This node's probe results for the datapath of a silent node.
 *
 * @param probedAt the time of the last probe
 * @param period the time from then to the next probe
 * @param probesSent the number of probes sent
 * @param failures the number of consecutive timeouts
 * @param respondedAt the time of the last response
 * @param adopted true if a peer has found the datapath dead
 */
public record PeerPathState(
        MonotonicTime probedAt,
        Duration period,
        long probesSent,
        long failures,
        Optional<MonotonicTime> respondedAt,
        boolean adopted) {
    /** The number of consecutive probes that find a switch dead. The first ones all expire at the end of one window. */
    public static final int PROBES = 5;

    /** Probes overlap: after the first window, an unanswered one times out after this many periods. */
    private static final int TIMEOUT_PERIODS = 3;

    private static final Duration PERIOD_MIN = Duration.ofMillis(100);

    /** The period after a response, which stays valid for much longer. */
    private static final Duration RESPONDING_PERIOD = Duration.ofMillis(200);

    /**
     * A firewall that rejects the probe responds only once a second per source, so a response stays valid until the
     * next one is due.
     */
    private static final Duration RESPONSE_VALIDITY = Duration.ofMillis(1500);

    /** The combined result of the probes. */
    public enum Result {
        UNDECIDED,
        ANSWERS,
        DEAD
    }

    public static PeerPathState first(MonotonicTime now) {
        return new PeerPathState(now, Duration.ZERO, 0, 0, Optional.empty(), false);
    }

    public Result result() {
        if (failures >= PROBES) {
            return Result.DEAD;
        }
        return respondedAt.isPresent() ? Result.ANSWERS : adopted ? Result.DEAD : Result.UNDECIDED;
    }

    /**
     * Returns the result for the other nodes. The response to the first probe is left out, because a late heartbeat
     * would otherwise cause gossip. No node can find the datapath dead before the second.
     */
    public Result reportedResult() {
        return probesSent < 2 && result() == Result.ANSWERS ? Result.UNDECIDED : result();
    }

    public MonotonicTime nextProbe() {
        return probedAt.plus(period);
    }

    /** Returns the timeout of the next probe. The first ones all expire at the end of the window. */
    public Duration timeout(Duration window) {
        return isInWindow()
                ? window.multipliedBy(PROBES - probesSent).dividedBy(PROBES)
                : laterPeriod(window).multipliedBy(TIMEOUT_PERIODS);
    }

    public PeerPathState probeSent(MonotonicTime now, Duration window) {
        Duration next = isInWindow() ? window.dividedBy(PROBES) : laterPeriod(window);
        return new PeerPathState(now, next, probesSent + 1, failures, respondedAt, adopted);
    }

    private boolean isInWindow() {
        return probesSent < PROBES && respondedAt.isEmpty();
    }

    private static Duration laterPeriod(Duration window) {
        return Collections.max(List.of(PERIOD_MIN, window.dividedBy(TIMEOUT_PERIODS)));
    }

    public PeerPathState withAdopted(boolean other) {
        return new PeerPathState(probedAt, period, probesSent, failures, respondedAt, other);
    }

    public PeerPathState withResult(boolean responded, MonotonicTime now) {
        if (responded) {
            return new PeerPathState(
                    probedAt,
                    Collections.max(List.of(period, RESPONDING_PERIOD)),
                    probesSent,
                    0,
                    Optional.of(now),
                    adopted);
        }
        boolean respondedRecently = respondedAt
                .filter(at -> now.since(at).compareTo(RESPONSE_VALIDITY) < 0)
                .isPresent();
        return respondedRecently
                ? this
                : new PeerPathState(probedAt, period, probesSent, failures + 1, respondedAt, adopted);
    }
}
