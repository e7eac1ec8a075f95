package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.ovs.pipeline.intent.SourceFilters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The parts of the desired switch state that outlast a change of one pool.
 *
 * @param poolsWithDeleted the served pools that have a member which is no longer configured
 * @param outdatedPools the pools whose committed state cannot be served yet
 * @param listeners the served listeners
 * @param filters their allow and deny lists
 * @param fragments the IDs of those that forward fragments
 * @param listenerInputs the inputs from which the listeners were derived
 */
@RecordBuilder
public record IntentParts(
        SortedSet<Integer> poolsWithDeleted,
        SortedSet<Integer> outdatedPools,
        List<ServedListener> listeners,
        SourceFilters filters,
        SortedSet<Integer> fragments,
        DecisionInputs listenerInputs)
        implements IntentPartsBuilder.With {
    static final IntentParts NONE = new IntentParts(
            new TreeSet<>(), new TreeSet<>(), List.of(), SourceFilters.NONE, new TreeSet<>(), DecisionInputs.NOTHING);

    public IntentParts {
        poolsWithDeleted = Collections.unmodifiableSortedSet(poolsWithDeleted);
        outdatedPools = Collections.unmodifiableSortedSet(outdatedPools);
        listeners = List.copyOf(listeners);
    }
}
