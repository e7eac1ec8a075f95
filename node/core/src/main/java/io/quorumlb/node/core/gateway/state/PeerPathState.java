package io.quorumlb.node.core.gateway.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * This node's probe results for the datapath of a silent node.
 *
 * @param nextProbe the time of the next probe
 * @param probesSent the number of probes sent
 * @param failures the number of consecutive timeouts
 * @param respondedAt the time of the last response
 */
public record PeerPathState(
        MonotonicTime nextProbe, int probesSent, int failures, Optional<MonotonicTime> respondedAt) {
    /** One lost packet does not mean a dead node. */
    private static final int FAILURE_THRESHOLD = 3;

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
        return new PeerPathState(now, 0, 0, Optional.empty());
    }

    public Result result() {
        if (failures >= FAILURE_THRESHOLD) {
            return Result.DEAD;
        }
        return respondedAt.isPresent() ? Result.ANSWERS : Result.UNDECIDED;
    }

    public PeerPathState probeSent(MonotonicTime next) {
        return new PeerPathState(next, probesSent + 1, failures, respondedAt);
    }

    public PeerPathState withResult(boolean responded, MonotonicTime now) {
        if (responded) {
            return new PeerPathState(nextProbe, probesSent, 0, Optional.of(now));
        }
        boolean respondedRecently = respondedAt
                .filter(at -> now.since(at).compareTo(RESPONSE_VALIDITY) < 0)
                .isPresent();
        return respondedRecently ? this : new PeerPathState(nextProbe, probesSent, failures + 1, respondedAt);
    }
}
