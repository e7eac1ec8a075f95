package io.quorumlb.node.core.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * This node's probe results for the datapath of a silent node.
 *
 * @param nextLook the time of the next probe
 * @param looks the number of probes sent
 * @param failures the number of consecutive timeouts
 * @param answered the time of the last response
 */
public record PeerPathState(MonotonicTime nextLook, int looks, int failures, Optional<MonotonicTime> answered) {
    /** One lost packet does not mean a dead node. */
    private static final int FAILURES = 3;

    /**
     * A firewall that rejects the probe responds only once a second per source, so a response stays valid until the
     * next one is due.
     */
    private static final Duration ANSWER_COUNTS = Duration.ofMillis(1500);

    /** The combined result of the probes. */
    public enum Finding {
        UNDECIDED,
        ANSWERS,
        DEAD
    }

    public static PeerPathState first(MonotonicTime now) {
        return new PeerPathState(now, 0, 0, Optional.empty());
    }

    public Finding finding() {
        if (failures >= FAILURES) {
            return Finding.DEAD;
        }
        return answered.isPresent() ? Finding.ANSWERS : Finding.UNDECIDED;
    }

    public PeerPathState lookedAt(MonotonicTime next) {
        return new PeerPathState(next, looks + 1, failures, answered);
    }

    public PeerPathState found(boolean answers, MonotonicTime now) {
        if (answers) {
            return new PeerPathState(nextLook, looks, 0, Optional.of(now));
        }
        boolean answeredLately = answered.filter(at -> now.since(at).compareTo(ANSWER_COUNTS) < 0)
                .isPresent();
        return answeredLately ? this : new PeerPathState(nextLook, looks, failures + 1, answered);
    }
}
