package io.quorumlb.node.core.install;

import io.quorumlb.node.core.install.state.SwitchComparison;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ComparisonScope;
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
 * The difference between a switch and an intent. Only the flows that may differ are compared, and independent pools one
 * batch at a time.
 *
 * @param scope the flows that may differ; empty if any flow may
 * @param batch the pools that were compared; empty if that is the whole scope
 * @param affected the pools that the delta changes, with 0 for the flows of no pool; empty if it may change how any pool
 *     forwards
 * @param complete all flows of the intent, if they were built
 */
record FlowDifference(
        Optional<ComparisonScope> scope,
        Optional<SortedSet<Integer>> batch,
        FlowDelta delta,
        Optional<SortedSet<Integer>> affected,
        Optional<FlowSet> complete) {
    /** The number of pools that are compared, changed and verified in one batch. */
    static final int POOLS_MAX = 32;

    static FlowDifference between(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent) {
        return step.datapath()
                .comparison()
                .basis()
                .filter(_ -> everythingServed(step))
                .flatMap(basis ->
                        basis.scope(intent, snapshot.own()).flatMap(scope -> within(scope, basis, snapshot, intent)))
                .orElseGet(() -> ofAllFlows(step, snapshot, intent));
    }

    /** Returns empty if the change exceeds the scope: only a comparison of all flows detects two flows with one key. */
    private static Optional<FlowDifference> within(
            ComparisonScope scope, SwitchComparison.Basis basis, SwitchSnapshot snapshot, SwitchIntent intent) {
        boolean independent = scope.patch().isEmpty();
        Optional<SortedSet<Integer>> batch = Optional.of(scope.pools())
                .filter(pools -> independent && pools.size() > POOLS_MAX)
                .map(pools -> basis.next(pools, POOLS_MAX));
        ComparisonScope compared = batch.map(ComparisonScope::of).orElse(scope);
        SortedSet<Integer> pools = compared.touchedPools();
        FlowDelta flows = FlowDelta.between(compared.select(snapshot.own()), compared.desired(intent))
                .withGroups(groupsOf(pools, snapshot), SlotFunctions.groups(intent, pools::contains));
        FlowDelta delta = flows.withMeters(snapshot.meters(), ConnectionRateFlows.meters(intent));
        FlowSet replaceable = independent || delta.isEmpty() ? snapshot.own().only(scope.pools()) : snapshot.own();
        // A listener's meter changes together with its flows.
        return ReadBack.affectedPools(independent ? delta : flows, replaceable)
                .filter(scope.touchedPools()::containsAll)
                .map(affected ->
                        new FlowDifference(Optional.of(scope), batch, delta, Optional.of(affected), Optional.empty()));
    }

    static FlowDifference ofAllFlows(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent) {
        RetainedFlows retained = step.datapath().quarantine().retained();
        FlowSet complete = allFlows(step, intent);
        FlowSet desired = retained.merge(complete, snapshot.own());
        FlowDelta delta = FlowDelta.between(snapshot.own(), desired)
                .withGroups(snapshot.groups(), retained.mergeGroups(SlotFunctions.groups(intent), snapshot.groups()))
                .withMeters(
                        snapshot.meters(),
                        retained.mergeMeters(ConnectionRateFlows.meters(intent), snapshot.meters(), desired));
        return new FlowDifference(
                Optional.empty(),
                Optional.empty(),
                delta,
                ReadBack.affectedPools(delta, delta.isEmpty() ? FlowSet.EMPTY : snapshot.own())
                        .filter(pools -> !pools.contains(0)),
                Optional.of(complete));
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
