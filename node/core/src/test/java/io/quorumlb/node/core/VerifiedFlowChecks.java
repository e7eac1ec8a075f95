package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import java.util.List;
import java.util.Optional;

/** Compares the result of a node's incremental verification with a full computation. */
final class VerifiedFlowChecks {
    private VerifiedFlowChecks() {}

    /** Fails if a step has verified a switch whose flows, groups or digests differ from the intent. */
    static void check(SwitchState before, SwitchState after) {
        if (after.verified().isEmpty()
                || after.verified().equals(before.verified())
                || !after.quarantine().retained().isEmpty()) {
            return;
        }
        SwitchIntent intent = after.verified().get();
        SwitchSnapshot snapshot = after.snapshot().orElseThrow();
        assertEquals(
                new FlowDelta(List.of(), List.of()),
                FlowDelta.between(snapshot.own(), Pipeline.flowSet(intent))
                        .withGroups(snapshot.groups(), SlotFunctions.groups(intent)));
        intent.pools().stream()
                .filter(pool -> pool.equals(after.serving().get(pool.id())))
                .forEach(pool -> Optional.ofNullable(after.dump().installed().get(pool.id()))
                        .ifPresent(digest -> assertEquals(pool.digest(), digest)));
    }
}
