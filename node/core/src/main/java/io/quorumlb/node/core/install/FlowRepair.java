package io.quorumlb.node.core.install;

import io.quorumlb.node.core.install.state.RepairState;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.ExternalChange;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Repairs flows that another program changed. Rare changes are repaired at once. Repeated changes are reported and
 * rate-limited, so that two competing controllers cannot overload the switch.
 */
public final class FlowRepair {
    /** Coalesces a burst of changes into one flow dump. */
    private static final Duration DUMP_INTERVAL = Duration.ofMillis(200);

    private static final Duration DUMP_INTERVAL_CONTESTED = Duration.ofSeconds(1);

    private FlowRepair() {}

    /** Schedules a flow dump ahead of the next audit, because another program changed flows. */
    public static void onFlowsModified(StepContext step) {
        if (step.datapath().snapshot().isEmpty()) {
            return;
        }
        Duration pause = step.datapath().repairs().contested().isPresent() ? DUMP_INTERVAL_CONTESTED : DUMP_INTERVAL;
        // A dump in progress may already have passed the changed flow.
        MonotonicTime last = step.datapath().phase().hasCallInFlight()
                ? step.now
                : step.datapath().dump().at();
        MonotonicTime at = last.plus(pause);
        step.setDatapath(step.datapath().readAgain(step.now.reached(at) ? step.now : at));
    }

    /**
     * Counts and logs the difference if another program caused it.
     *
     * @return false if the repair is rate-limited and must wait
     */
    static boolean admitRepair(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent, FlowDelta delta) {
        if (!hasMatchedBefore(step, intent)) {
            return true;
        }
        RepairState before = step.datapath().repairs();
        MonotonicTime at = before.nextAt(step.now);
        if (!step.now.reached(at)) {
            step.setDatapath(step.datapath().waiting(intent).readAgain(at));
            return false;
        }
        List<ExternalChange> found = ExternalChange.of(snapshot.own().sorted(), delta);
        if (found.isEmpty() && delta.size() == 0) {
            // Only an unused meter is deleted, such as one left by a change that was interrupted.
            return true;
        }
        step.setDatapath(step.datapath().repaired(found, step.now));
        if (before.contested().isEmpty()) {
            step.logEvent(
                    Severity.WARNING,
                    "flows-repaired",
                    "another program changed quorumlb flows; repairing %d: %s",
                    found.size(),
                    RepairState.summarize(found));
            step.datapath()
                    .repairs()
                    .contested()
                    .ifPresent(flow -> step.logEvent(
                            Severity.WARNING,
                            "switch-contested",
                            "another program keeps changing quorumlb flows; limiting repairs to one every %d ms"
                                    + " flow=\"%s\"",
                            RepairState.REFILL_PERIOD.toMillis(),
                            flow));
        }
        return true;
    }

    /** The loss of all flows changes the intent, because the node then fills its connection table. */
    private static boolean hasMatchedBefore(StepContext step, SwitchIntent intent) {
        Optional<SwitchIntent> matched = step.datapath().comparison().lastMatched();
        return matched.equals(Optional.of(intent))
                || (!step.datapath().table().receiving()
                        && matched.isPresent()
                        && matched.equals(intent.replication().map(copies -> intent.with(copies.withFilling(false)))));
    }

    static void tick(StepContext step) {
        if (step.datapath().repairs().isContestOver(step.now)) {
            step.setDatapath(
                    step.datapath().withRepairs(step.datapath().repairs().withoutContest(step.now)));
            step.logEvent(
                    Severity.INFO,
                    "switch-contest-over",
                    "external flow changes have stopped repaired=%d",
                    step.datapath().repairs().counts().total());
            step.markDirty();
        }
    }
}
