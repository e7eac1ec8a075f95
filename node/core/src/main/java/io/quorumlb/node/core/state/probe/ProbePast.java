package io.quorumlb.node.core.state.probe;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The recent probes of one member, kept to explain this node's observation.
 *
 * @param healthSince the time of the last health change; empty while the health is unknown
 * @param ends the latest counted probes, newest first, at most {@value #ENDS_MAX}
 */
public record ProbePast(Optional<MonotonicTime> healthSince, List<ProbeQueue.End> ends) {
    static final int ENDS_MAX = 10;

    /** The empty history. */
    public static final ProbePast NONE = new ProbePast(Optional.empty(), List.of());

    public ProbePast {
        ends = List.copyOf(ends);
    }

    /**
     * Returns the history after one more probe.
     *
     * @param turned true if the probe changed the member's health
     */
    ProbePast with(ProbeQueue.End end, boolean turned) {
        List<ProbeQueue.End> next = new ArrayList<>(ENDS_MAX);
        next.add(end);
        next.addAll(ends.subList(0, Math.min(ends.size(), ENDS_MAX - 1)));
        return new ProbePast(turned ? Optional.of(end.at()) : healthSince, next);
    }
}
