package io.quorumlb.node.core.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * What this node has found of the data path of a node that is silent.
 *
 * @param nextLook when it looks again
 * @param looks how often it has looked
 * @param failures looks in a row that nothing answered
 * @param answered when a look was last answered
 */
public record PeerPathState(MonotonicTime nextLook, int looks, int failures, Optional<MonotonicTime> answered) {
    /** One lost packet is no dead node. */
    private static final int FAILURES = 3;

    /** A kernel whose firewall refuses says so once a second to each who asks; what it said counts until the next time. */
    private static final Duration ANSWER_COUNTS = Duration.ofMillis(1500);

    /** What the looks amount to. */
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
