package io.quorumlb.node.core.install;

import io.quorumlb.node.core.install.state.SwitchOutage;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;

/** Tracks switch outages and logs how long forwarding was interrupted. */
final class SwitchOutages {
    private SwitchOutages() {}

    static void onLost(StepContext step) {
        // A switch that was never read has no outage: the node has just started.
        if (step.datapath().snapshot().isPresent()) {
            step.setSwitchOutage(step.datapath().outage().lost(step.now));
        }
    }

    static void onRead(StepContext step, SwitchSnapshot snapshot) {
        SwitchOutage outage = step.datapath().outage();
        if (outage.downSince().isPresent() && !outage.empty() && isNew(snapshot)) {
            step.setSwitchOutage(outage.foundEmpty());
            step.logEvent(
                    Severity.WARNING,
                    "switch-restarted",
                    "Open vSwitch restarted and lost its flows; reinstalling them gone_ms=%d",
                    step.now.since(outage.downSince().get()).toMillis());
            step.markDirty();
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
    static void onVerified(StepContext step) {
        SwitchOutage outage = step.datapath().outage();
        outage.downSince().ifPresent(since -> {
            step.setSwitchOutage(outage.ended(step.now));
            step.logEvent(
                    Severity.INFO,
                    "switch-back",
                    outage.empty()
                            ? "switch is forwarding again and its flows are verified down_ms=%d"
                            : "switch is reachable again and kept its flows, verified gone_ms=%d",
                    step.now.since(since).toMillis());
            step.markDirty();
        });
    }
}
