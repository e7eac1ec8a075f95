package io.quorumlb.node.core.install;

import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.dataplane.SwitchOutage;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.SlotFunctions;

/** Tracks switch outages and logs how long forwarding was interrupted. */
final class SwitchOutages {
    private SwitchOutages() {}

    static void gone(StepContext step) {
        // A switch that was never read has no outage: the node has just started.
        if (step.datapath.snapshot().isPresent()) {
            step.datapath = step.datapath.withOutage(step.datapath.outage().gone(step.now));
        }
    }

    static void read(StepContext step, SwitchSnapshot snapshot) {
        SwitchOutage outage = step.datapath.outage();
        if (outage.goneSince().isPresent() && !outage.empty() && isNew(snapshot)) {
            step.datapath = step.datapath.withOutage(outage.foundEmpty());
            step.say(
                    Severity.WARNING,
                    "switch-restarted",
                    "Open vSwitch restarted and lost its flows; reinstalling them gone_ms=%d",
                    step.now.since(outage.goneSince().get()).toMillis());
            step.news = true;
        }
    }

    /**
     * Checks the fingerprint flows, which every programmed switch has. Other flows are no evidence: a change in flight
     * may have reached the new switch.
     */
    private static boolean isNew(SwitchSnapshot snapshot) {
        return SlotFunctions.fingerprint().stream()
                .noneMatch(flow -> snapshot.own().containsKey(flow.key()));
    }

    /** Ends the outage once the switch is verified to hold the desired flows. */
    static void over(StepContext step) {
        SwitchOutage outage = step.datapath.outage();
        outage.goneSince().ifPresent(since -> {
            step.datapath = step.datapath.withOutage(outage.over(step.now));
            step.say(
                    Severity.INFO,
                    "switch-back",
                    outage.empty()
                            ? "switch is forwarding again and its flows are verified down_ms=%d"
                            : "switch is reachable again and kept its flows, verified gone_ms=%d",
                    step.now.since(since).toMillis());
            step.news = true;
        });
    }
}
