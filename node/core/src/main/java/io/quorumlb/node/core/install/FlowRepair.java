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
 * Puts right what others have done to our flows: at once when it is rare, slower when somebody fights us, so that two
 * controllers cannot keep a switch busy, and says so.
 */
public final class FlowRepair {
    /** Many changes in a row are one reading. */
    private static final Duration BETWEEN_READINGS = Duration.ofMillis(200);

    private static final Duration BETWEEN_READINGS_IN_A_FIGHT = Duration.ofSeconds(1);

    private FlowRepair() {}

    /** Somebody else has changed flows: the switch is read soon, not at the next audit. */
    public static void touched(StepContext step) {
        if (step.datapath.snapshot().isEmpty()) {
            return;
        }
        Duration pause =
                step.datapath.repairs().contested().isPresent() ? BETWEEN_READINGS_IN_A_FIGHT : BETWEEN_READINGS;
        // A reading that is under way may have passed the flow already.
        MonotonicTime last =
                step.datapath.phase() == Phase.IDLE ? step.datapath.reading().at() : step.now;
        MonotonicTime at = last.plus(pause);
        step.datapath = step.datapath.readAgain(step.now.reached(at) ? step.now : at);
    }

    /**
     * Counts and tells the difference if somebody else made it.
     *
     * @return false if that was put right so often that it has to wait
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
                    "somebody changed our flows: repairs %d: %s",
                    found.size(),
                    RepairState.shown(found));
            step.datapath
                    .repairs()
                    .contested()
                    .ifPresent(flow -> step.say(
                            Severity.WARNING,
                            "switch-contested",
                            "somebody keeps changing our flows: repairs are made every %d ms from now on flow=\"%s\"",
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
                    "nobody has changed our flows for a while repaired=%d",
                    step.datapath.repairs().counts().total());
            step.news = true;
        }
    }
}
