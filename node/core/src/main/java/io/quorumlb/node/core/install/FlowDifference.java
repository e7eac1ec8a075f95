package io.quorumlb.node.core.install;

import io.quorumlb.node.core.install.state.SwitchComparison;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.RetainedFlows;
import io.quorumlb.ovs.pipeline.admission.ConnectionRateFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The difference between a switch and an intent. Only the pools that may differ are compared, one batch at a time.
 *
 * @param scope the pools that may differ, with 0 for the flows of no pool; empty if any flow may
 * @param batch the pools that were compared; empty if that is the whole scope
 * @param affected the pools that the delta changes; empty if it may change how any pool forwards
 * @param complete all flows of the intent, if they were built
 */
record FlowDifference(
        Optional<SortedSet<Integer>> scope,
        Optional<SortedSet<Integer>> batch,
        FlowDelta delta,
        Optional<SortedSet<Integer>> affected,
        Optional<FlowSet> complete) {
    /** The number of pools that are compared, changed and verified in one batch. */
    static final int POOLS_MAX = 32;

    static FlowDifference between(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent) {
        Optional<SortedSet<Integer>> scope = everythingServed(step)
                ? step.datapath().comparison().basis().flatMap(basis -> basis.scope(intent))
                : Optional.empty();
        FlowDifference difference = within(scope, step, snapshot, intent);
        // Only a comparison of all flows detects that two pools need a flow with the same key.
        boolean exceedsScope = scope.isPresent()
                && difference.affected.filter(scope.get()::containsAll).isEmpty();
        return exceedsScope ? within(Optional.empty(), step, snapshot, intent) : difference;
    }

    private static FlowDifference within(
            Optional<SortedSet<Integer>> scope, StepContext step, SwitchSnapshot snapshot, SwitchIntent intent) {
        // Shared flows and flows that move between pools must change in one bundle.
        boolean independent = scope.filter(pools -> !pools.contains(0)).isPresent();
        Optional<SortedSet<Integer>> batch = scope.filter(pools -> independent && pools.size() > POOLS_MAX)
                .flatMap(pools -> step.datapath().comparison().basis().map(basis -> basis.next(pools, POOLS_MAX)));
        Optional<SortedSet<Integer>> compared = batch.or(() -> scope);
        FlowSet held = compared.map(snapshot.own()::only).orElse(snapshot.own());
        RetainedFlows retained = step.datapath().quarantine().retained();
        Optional<FlowSet> complete = compared.isPresent() ? Optional.empty() : Optional.of(allFlows(step, intent));
        FlowSet desired = complete.map(all -> retained.merge(all, held))
                .orElseGet(() -> Pipeline.flowSet(intent, compared.orElseThrow()));
        SortedMap<Integer, Group> groups = compared.map(pools -> SlotFunctions.groups(intent, pools::contains))
                .orElseGet(() -> retained.mergeGroups(SlotFunctions.groups(intent), snapshot.groups()));
        FlowDelta delta = FlowDelta.between(held, desired)
                .withGroups(compared.map(pools -> groupsOf(pools, snapshot)).orElse(snapshot.groups()), groups)
                .withMeters(
                        snapshot.meters(),
                        retained.mergeMeters(ConnectionRateFlows.meters(intent), snapshot.meters(), desired));
        FlowSet replaceable =
                independent || delta.isEmpty() ? scope.map(snapshot.own()::only).orElse(FlowSet.EMPTY) : snapshot.own();
        return new FlowDifference(
                scope,
                batch,
                delta,
                ReadBack.affectedPools(delta, replaceable).filter(pools -> scope.isPresent() || !pools.contains(0)),
                complete);
    }

    /** The verification of a change needs the same flows as the change itself. */
    private static FlowSet allFlows(StepContext step, SwitchIntent intent) {
        return step.datapath()
                .comparison()
                .attempt()
                .filter(sent -> sent.intent().equals(intent))
                .flatMap(SwitchComparison.Attempt::flows)
                .orElseGet(() -> Pipeline.flowSet(intent));
    }

    /** Returns true if the intent alone decides which flows the switch should hold. */
    static boolean everythingServed(StepContext step) {
        return step.datapath().quarantine().retained().isEmpty();
    }

    /** Returns the installed groups of the given pools. */
    private static SortedMap<Integer, Group> groupsOf(SortedSet<Integer> pools, SwitchSnapshot snapshot) {
        SortedMap<Integer, Group> groups = new TreeMap<>();
        pools.forEach(pool -> groups.computeIfAbsent(SlotFunctions.groupOf(pool), snapshot.groups()::get));
        return groups;
    }
}
