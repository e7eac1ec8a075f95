package io.quorumlb.node.core.time;

import java.time.Duration;
import java.util.Optional;

/**
 * The times at which a node runs its tasks if no event arrives.
 *
 * @param changedAt the time of the last change, from which the ticks back off
 * @param timerSlack the longest tick that the probes allow; empty while the node is active
 * @param tasksRanAt the time of the last step that ran the tasks
 * @param wakeAt the deadline for the next step
 */
public record StepSchedule(
        MonotonicTime changedAt, Optional<Duration> timerSlack, MonotonicTime tasksRanAt, MonotonicTime wakeAt) {
    /** Returns the schedule of a node that has just started. */
    public static StepSchedule initial(MonotonicTime now) {
        return new StepSchedule(now, Optional.empty(), now, now);
    }

    /** Returns true if nothing has changed recently. */
    public boolean idle() {
        return timerSlack.isPresent();
    }
}
