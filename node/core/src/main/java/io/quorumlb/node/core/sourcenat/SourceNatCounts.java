package io.quorumlb.node.core.sourcenat;

import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.connection.OpenConnections;
import java.util.Optional;

/** Keeps the source NAT controller's latest count of open connections, which is about one second old at most. */
public final class SourceNatCounts {
    private SourceNatCounts() {}

    public static void onCounted(StepContext step, Optional<OpenConnections> open) {
        step.setSourceNat(step.datapath().sourceNat().withOpen(open));
    }

    /** See {@link #of(SwitchState)}. */
    public static Optional<OpenConnections> of(NodeState state) {
        return of(state.datapath());
    }

    /**
     * Returns the counts, which keep their identity while they are unchanged. They are empty without a source NAT listener,
     * until the controller has listed its switch, and while the switch is being filled.
     */
    public static Optional<OpenConnections> of(SwitchState datapath) {
        return datapath.sourceNat().open().filter(_ -> !datapath.table().filling());
    }
}
