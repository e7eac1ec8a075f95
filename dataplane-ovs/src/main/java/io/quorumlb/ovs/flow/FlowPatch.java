package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The individual flows in which two desired states differ. It contains no slot flows.
 *
 * @param before the flows that only the earlier state has
 * @param after the flows that only the later state has
 * @param keys the keys of both
 * @param pools the pools whose flows or groups may differ; 0 stands for the flows of no pool
 */
public record FlowPatch(FlowSet before, FlowSet after, SortedSet<FlowKey> keys, SortedSet<Integer> pools) {
    /** Returns the difference between the flows of some pools, which have the same slots in both sets. */
    public static FlowPatch between(FlowSet before, FlowSet after, SortedSet<Integer> pools) {
        FlowDelta delta = FlowDelta.between(before.only(pools), after.only(pools));
        SortedSet<FlowKey> keys = Collections.unmodifiableSortedSet(delta.keys());
        List<InstalledFlow> added = new ArrayList<>();
        delta.add().forEach(flow -> added.add(new InstalledFlow(flow, 0, 0)));
        return new FlowPatch(
                before.only(pools).withKeys(keys),
                FlowSet.of(added),
                keys,
                Collections.unmodifiableSortedSet(new TreeSet<>(pools)));
    }
}
