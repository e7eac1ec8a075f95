package io.quorumlb.node.core.state;

import java.util.List;

/**
 * The result of one step.
 *
 * @param state the next state
 * @param effects the effects to perform, in order
 */
public record Step(NodeState state, List<NodeEffect> effects) {
    public Step {
        effects = List.copyOf(effects);
    }
}
