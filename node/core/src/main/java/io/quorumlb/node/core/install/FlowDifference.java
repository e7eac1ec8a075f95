package io.quorumlb.node.core.install;

import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ConnectionRateFlows;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.RetainedFlows;
import io.quorumlb.ovs.pipeline.SlotFunctions;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The difference between a switch and an intent. Only the pools that may differ are compared, one batch at a time.
 *
 * @param scope the pools that may differ; empty if any flow may
 * @param batch the pools that were compared; empty if that is the whole scope
 */
record FlowDifference(Optional<SortedSet<Integer>> scope, Optional<SortedSet<Integer>> batch, FlowDelta delta) {
    /** The number of pools that are compared, changed and verified in one batch. */
    static final int POOLS_MAX = 32;

    static FlowDifference between(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent) {
        Optional<SortedSet<Integer>> scope = everythingServed(step)
                ? step.datapath.comparison().basis().flatMap(basis -> basis.scope(intent))
                : Optional.empty();
        Optional<SortedSet<Integer>> batch = scope.filter(pools -> pools.size() > POOLS_MAX)
                .flatMap(pools -> step.datapath.comparison().basis().map(basis -> basis.next(pools, POOLS_MAX)));
        Optional<SortedSet<Integer>> compared = batch.or(() -> scope);
        FlowSet held = compared.map(snapshot.own()::only).orElse(snapshot.own());
        RetainedFlows retained = step.datapath.quarantine().retained();
        FlowSet desired = compared.map(pools -> Pipeline.flowSet(intent, pools))
                .orElseGet(() -> retained.merge(Pipeline.flowSet(intent), held));
        SortedMap<Integer, Group> groups = compared.map(pools -> SlotFunctions.groups(intent, pools::contains))
                .orElseGet(() -> retained.mergeGroups(SlotFunctions.groups(intent), snapshot.groups()));
        FlowDelta delta = FlowDelta.between(held, desired)
                .withGroups(compared.map(pools -> groupsOf(pools, snapshot)).orElse(snapshot.groups()), groups)
                .withMeters(
                        snapshot.meters(),
                        retained.mergeMeters(ConnectionRateFlows.meters(intent), snapshot.meters(), desired));
        return new FlowDifference(scope, batch, delta);
    }

    /** Returns true if the intent alone decides which flows the switch should hold. */
    static boolean everythingServed(StepContext step) {
        return step.datapath.quarantine().retained().isEmpty();
    }

    /** Returns the installed groups of the given pools. */
    private static SortedMap<Integer, Group> groupsOf(SortedSet<Integer> pools, SwitchSnapshot snapshot) {
        SortedMap<Integer, Group> groups = new TreeMap<>();
        pools.forEach(pool -> groups.computeIfAbsent(SlotFunctions.groupOf(pool), snapshot.groups()::get));
        return groups;
    }
}
