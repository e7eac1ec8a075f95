package io.quorumlb.node.core.sourcenat;

import io.quorumlb.node.core.install.state.SourceNatState;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.OpenConnections;
import java.util.Optional;

/** Keeps the source NAT controller's latest count of open connections, which is about one second old at most. */
public final class SourceNatCounts {
    private SourceNatCounts() {}

    public static void onCounted(StepContext step, Optional<OpenConnections> open) {
        step.setSourceNat(step.datapath().sourceNat().withOpen(open));
    }

    /** Returns the counts if the controller knows all of its connections, so that they can be shown and a zero is true. */
    public static Optional<OpenConnections> complete(NodeState state) {
        SourceNatState known = state.datapath().sourceNat();
        if (known.rules().isPresent()
                && !known.inUse()
                && state.cluster().model().hasSourceNatListener()) {
            // This node forwards none of those listeners.
            return Optional.of(OpenConnections.NONE);
        }
        return of(state.datapath())
                .filter(_ ->
                        known.protection().status().flatMap(NatStatus::unknown).isEmpty());
    }

    /**
     * Returns the counts, which keep their identity while they are unchanged. They are empty without a source NAT listener,
     * until the controller has listed its switch, while it has stalled, and while the switch is being filled. After lost
     * reports they are a lower bound, which limits still need.
     */
    public static Optional<OpenConnections> of(SwitchState datapath) {
        return datapath.sourceNat().open().filter(_ -> !datapath.table().filling());
    }
}
