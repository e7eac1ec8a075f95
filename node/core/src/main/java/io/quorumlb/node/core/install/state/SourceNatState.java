package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * What this node has told its source NAT controller.
 *
 * @param rules replaced only when they change
 * @param switchLosses the {@link SwitchOutage#losses} when the rules were derived
 * @param inputs the inputs of their intent and timeouts
 */
@RecordBuilder
public record SourceNatState(Optional<SourceNatRules> rules, long switchLosses, DecisionInputs inputs)
        implements SourceNatStateBuilder.With {
    static final SourceNatState INITIAL = new SourceNatState(Optional.empty(), 0, DecisionInputs.NOTHING);
}
