package io.quorumlb.node.core.health.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The recent probes of one member, kept to explain this node's observation.
 *
 * @param healthSince the time of the last health change; empty while the health is unknown
 * @param results the latest counted probes, newest first, at most {@value #RESULTS_MAX}
 */
public record ProbeHistory(Optional<MonotonicTime> healthSince, List<ProbeQueue.Completed> results) {
    static final int RESULTS_MAX = 10;

    /** The empty history. */
    public static final ProbeHistory NONE = new ProbeHistory(Optional.empty(), List.of());

    public ProbeHistory {
        results = List.copyOf(results);
    }

    /**
     * Returns the history after one more probe.
     *
     * @param healthChanged true if the probe changed the member's health
     */
    ProbeHistory with(ProbeQueue.Completed end, boolean healthChanged) {
        List<ProbeQueue.Completed> next = new ArrayList<>(RESULTS_MAX);
        next.add(end);
        next.addAll(results.subList(0, Math.min(results.size(), RESULTS_MAX - 1)));
        return new ProbeHistory(healthChanged ? Optional.of(end.at()) : healthSince, next);
    }
}
