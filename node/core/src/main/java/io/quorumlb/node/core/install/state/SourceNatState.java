package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * The rules sent to this node's source NAT controller, and its last status.
 *
 * @param rules replaced only when they change
 * @param inUse true if a listener of the last rules uses source NAT
 * @param switchLosses the {@link SwitchOutage#losses} when the rules were derived
 * @param inputs the inputs of their intent and timeouts
 * @param protection the state of the copies
 * @param open the last count of open connections; empty while the controller has none
 */
@RecordBuilder
public record SourceNatState(
        Optional<SourceNatRules> rules,
        boolean inUse,
        long switchLosses,
        DecisionInputs inputs,
        ProtectionState protection,
        Optional<OpenConnections> open)
        implements SourceNatStateBuilder.With {
    static final SourceNatState INITIAL = new SourceNatState(
            Optional.empty(), false, 0, DecisionInputs.NOTHING, ProtectionState.INITIAL, Optional.empty());
}
