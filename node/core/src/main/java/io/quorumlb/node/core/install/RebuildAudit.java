package io.quorumlb.node.core.install;

import io.quorumlb.node.core.forwarding.SwitchIntents;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Periodically compares the verified flows with a full rebuild, which uses no incremental result. Flow dumps alone cannot
 * detect an outdated desired state. The rebuild runs outside the event loop.
 */
public final class RebuildAudit {
    private static final Duration PERIOD_MIN = Duration.ofSeconds(30);
    /** Keeps the share of CPU time constant on a large switch. */
    private static final Duration PERIOD_PER_FLOW = Duration.ofMillis(1);

    private RebuildAudit() {}

    static void tick(StepContext step) {
        MonotonicTime earliest = step.datapath().rebuiltAt().plus(PERIOD_MIN);
        if (step.now.reached(earliest)
                && step.now.reached(earliest.plus(PERIOD_PER_FLOW.multipliedBy(
                        step.datapath().snapshot().orElseThrow().own().size())))
                && isSettled(step)) {
            step.setDatapath(step.datapath().withRebuiltAt(step.now));
            step.emit(new NodeEffect.RebuildFlows(step.state()));
        }
    }

    /** Returns true if the node has verified its switch, and regards every cached result as current. */
    public static boolean isSettled(StepContext step) {
        SwitchState state = step.datapath();
        return state.verified().isPresent()
                && state.verified().equals(state.compared())
                && state.reconciledInputs().equals(Optional.of(SwitchIntents.inputs(step)))
                && NeighbourResolution.isSettled(step);
    }

    /** Rebuilds the neighbours and flows of a {@linkplain #isSettled settled} node. Returns empty if nothing differs. */
    public static Optional<NodeEvent.RebuildDiffers> compare(NodeState state) {
        var step = new StepContext(state, state.steppedAt());
        SwitchSnapshot snapshot = state.datapath().snapshot().orElseThrow();
        List<String> differences = new ArrayList<>();
        NeighbourResolution.findMissing(step)
                .ifPresent(key -> differences.add("neighbour %s on %s".formatted(key.address(), key.interfaceName())));
        step.setDatapath(step.datapath().withoutCaches());
        SwitchIntents.updateServedPools(step, FlowInstaller.allPools(step));
        SwitchIntents.intent(step, snapshot)
                .ifPresent(intent -> QuarantineInstaller.install(step, snapshot, intent, rest -> {
                    FlowDelta delta =
                            FlowDifference.ofAllFlows(step, snapshot, rest).delta();
                    if (!delta.isEmpty()) {
                        differences.add("%d flows: %s".formatted(delta.size(), FlowInstaller.summarize(delta)));
                    }
                }));
        return differences.isEmpty()
                ? Optional.empty()
                : Optional.of(new NodeEvent.RebuildDiffers(String.join("; ", differences)));
    }

    /** Discards the verification and the caches. The repair starts from the current state, which may be newer than the audited one. */
    public static void onDifference(StepContext step, String difference) {
        step.logEvent(
                Severity.WARNING,
                "flows-outdated",
                "internal error: a full rebuild differs from the verified state; repairing %s",
                difference);
        NeighbourResolution.invalidate(step);
        step.setDatapath(step.datapath().withoutCaches().invalidated());
        step.markDirty();
    }
}
