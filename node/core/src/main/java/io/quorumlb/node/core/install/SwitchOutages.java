package io.quorumlb.node.core.install;

import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.dataplane.SwitchOutage;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.SlotFunctions;

/** Follows a switch that goes away and comes back, and says how long it did not forward. */
final class SwitchOutages {
    private SwitchOutages() {}

    static void gone(StepContext step) {
        // A switch that was never read is not gone: the node has only just started.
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
                    "switch has restarted and has lost our flows: they are installed anew gone_ms=%d",
                    step.now.since(outage.goneSince().get()).toMillis());
            step.news = true;
        }
    }

    /** A change that was under way may have reached the new switch; the fingerprint's flows are in every one that was filled. */
    private static boolean isNew(SwitchSnapshot snapshot) {
        return SlotFunctions.fingerprint().stream()
                .noneMatch(flow -> snapshot.own().containsKey(flow.key()));
    }

    /** The switch is proven to hold what it should. */
    static void over(StepContext step) {
        SwitchOutage outage = step.datapath.outage();
        outage.goneSince().ifPresent(since -> {
            step.datapath = step.datapath.withOutage(outage.over(step.now));
            step.say(
                    Severity.INFO,
                    "switch-back",
                    outage.empty()
                            ? "switch forwards again as committed, proven down_ms=%d"
                            : "switch is back and has kept its flows, proven gone_ms=%d",
                    step.now.since(since).toMillis());
            step.news = true;
        });
    }
}
