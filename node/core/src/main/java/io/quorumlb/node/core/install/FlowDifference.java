package io.quorumlb.node.core.install;

import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ConnectionRateFlows;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.RetainedFlows;
import io.quorumlb.ovs.pipeline.SlotFunctions;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The difference between a switch and an intent. Only the pools that may differ are compared, one batch at a time.
 *
 * @param scope the pools that may differ; empty if any flow may
 * @param batch the pools that were compared; empty if that is the whole scope
 * @param held the switch's flows that were compared
 */
record FlowDifference(
        Optional<SortedSet<Integer>> scope, Optional<SortedSet<Integer>> batch, FlowMap<Flow> held, FlowDelta delta) {
    /** The number of pools that are compared, changed and verified in one batch. */
    static final int POOLS_MAX = 32;

    static FlowDifference between(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent) {
        Optional<SortedSet<Integer>> scope = everythingServed(step)
                ? step.datapath.comparison().basis().flatMap(basis -> basis.scope(intent))
                : Optional.empty();
        Optional<SortedSet<Integer>> batch = scope.filter(pools -> pools.size() > POOLS_MAX)
                .flatMap(pools -> step.datapath.comparison().basis().map(basis -> basis.next(pools, POOLS_MAX)));
        Optional<SortedSet<Integer>> compared = batch.or(() -> scope);
        FlowMap<Flow> held =
                compared.map(pools -> ReadBack.flowsOf(snapshot, pools)).orElseGet(snapshot::ownFlows);
        RetainedFlows retained = step.datapath.quarantine().retained();
        List<Flow> desired = compared.map(pools -> Pipeline.flows(intent, pools))
                .orElseGet(() -> retained.merge(Pipeline.flows(intent), snapshot.flows()));
        SortedMap<Integer, Group> groups = retained.mergeGroups(SlotFunctions.groups(intent), snapshot.groups());
        FlowDelta delta = FlowDelta.between(held, desired)
                .withGroups(of(batch, snapshot.groups()), of(batch, groups))
                .withMeters(
                        snapshot.meters(),
                        retained.mergeMeters(ConnectionRateFlows.meters(intent), snapshot.meters(), desired));
        return new FlowDifference(scope, batch, held, delta);
    }

    /** Returns true if the intent alone decides which flows the switch should hold. */
    static boolean everythingServed(StepContext step) {
        return step.datapath.quarantine().retained().isEmpty();
    }

    /** Returns the groups of the given pools, or all groups. */
    private static SortedMap<Integer, Group> of(Optional<SortedSet<Integer>> pools, SortedMap<Integer, Group> groups) {
        SortedMap<Integer, Group> those = new TreeMap<>(groups);
        pools.ifPresent(some -> those.keySet().removeIf(group -> !some.contains(SlotFunctions.poolOf(group))));
        return those;
    }
}
