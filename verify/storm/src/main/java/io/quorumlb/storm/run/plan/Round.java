package io.quorumlb.storm.run.plan;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * A burst of actions and the calm period after it. A round starts only after the cluster has converged, so a round
 * with one step tests the guarantees for a single failure.
 *
 * @param steps sorted by offset
 */
public record Round(List<Step> steps) {
    /** Configuration writes start this long before the first action, so that it meets running handovers. */
    public static final Duration LEAD_IN = Duration.ofSeconds(4);

    /** The minimum time without actions and table changes after the last heal. */
    public static final Duration CALM = Duration.ofSeconds(20);

    public Round {
        steps = steps.stream().sorted(Comparator.comparing(Step::offset)).toList();
    }

    /** Returns the estimated length. A slow recovery makes the round longer. */
    Duration length() {
        Duration burst = steps.stream().map(Step::end).reduce(Duration.ZERO, (a, b) -> a.compareTo(b) > 0 ? a : b);
        return LEAD_IN.plus(burst).plus(CALM);
    }
}
