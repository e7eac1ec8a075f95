package io.quorumlb.node.core.install;

import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.dataplane.RepairState;
import io.quorumlb.node.core.state.dataplane.SwitchState.Phase;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowDifference;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Repairs flows that another program changed. Rare changes are repaired at once. Repeated changes are reported and
 * rate-limited, so that two competing controllers cannot overload the switch.
 */
public final class FlowRepair {
    /** Coalesces a burst of changes into one flow dump. */
    private static final Duration BETWEEN_READINGS = Duration.ofMillis(200);

    private static final Duration BETWEEN_READINGS_IN_A_FIGHT = Duration.ofSeconds(1);

    private FlowRepair() {}

    /** Schedules a flow dump ahead of the next audit, because another program changed flows. */
    public static void touched(StepContext step) {
        if (step.datapath.snapshot().isEmpty()) {
            return;
        }
        Duration pause =
                step.datapath.repairs().contested().isPresent() ? BETWEEN_READINGS_IN_A_FIGHT : BETWEEN_READINGS;
        // A dump in progress may already have passed the changed flow.
        MonotonicTime last =
                step.datapath.phase() == Phase.IDLE ? step.datapath.reading().at() : step.now;
        MonotonicTime at = last.plus(pause);
        step.datapath = step.datapath.readAgain(step.now.reached(at) ? step.now : at);
    }

    /**
     * Counts and logs the difference if another program caused it.
     *
     * @return false if the repair is rate-limited and must wait
     */
    static boolean putRight(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent, FlowDelta delta) {
        if (!step.datapath.comparison().held().equals(Optional.of(intent))) {
            return true;
        }
        RepairState before = step.datapath.repairs();
        MonotonicTime at = before.nextAt(step.now);
        if (!step.now.reached(at)) {
            step.datapath = step.datapath.waiting(intent).readAgain(at);
            return false;
        }
        List<FlowDifference> found = FlowDifference.of(snapshot.own(), delta);
        step.datapath = step.datapath.repaired(found, step.now);
        if (before.contested().isEmpty()) {
            step.say(
                    Severity.WARNING,
                    "flows-repaired",
                    "another program changed quorumlb flows; repairing %d: %s",
                    found.size(),
                    RepairState.shown(found));
            step.datapath
                    .repairs()
                    .contested()
                    .ifPresent(flow -> step.say(
                            Severity.WARNING,
                            "switch-contested",
                            "another program keeps changing quorumlb flows; limiting repairs to one every %d ms flow=\"%s\"",
                            RepairState.ONE_PER.toMillis(),
                            flow));
        }
        return true;
    }

    static void due(StepContext step) {
        if (step.datapath.repairs().isOver(step.now)) {
            step.datapath = step.datapath.withRepairs(step.datapath.repairs().calmed(step.now));
            step.say(
                    Severity.INFO,
                    "switch-contest-over",
                    "external flow changes have stopped repaired=%d",
                    step.datapath.repairs().counts().total());
            step.news = true;
        }
    }
}
