package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.install.state.Quarantine;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.report.state.Defect.Scope;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ComparisonScope;
import io.quorumlb.ovs.pipeline.RetainedFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Installs as much of an intent as can be computed. A pool or listener whose flows cannot be computed keeps its
 * installed flows and is reported; all others are installed as usual. It is tried again whenever its inputs change.
 */
final class QuarantineInstaller {
    private QuarantineInstaller() {}

    /**
     * Runs the installation on the intent without its quarantined objects, and quarantines more of them if that throws.
     *
     * @param install computes all flows before it emits an effect
     */
    static void install(
            StepContext step, SwitchSnapshot snapshot, SwitchIntent intent, Consumer<SwitchIntent> install) {
        Quarantine before = step.datapath().quarantine();
        List<Defect> excluded = stillApplies(before, intent) ? before.excluded() : List.of();
        StepContext.Checkpoint checkpoint = step.checkpoint();
        try {
            install.accept(exclude(step, snapshot, intent, excluded));
        } catch (RuntimeException e) {
            step.rollBack(checkpoint);
            excluded = DefectSearch.find(intent);
            if (excluded.isEmpty()) {
                throw e;
            }
            install.accept(exclude(step, snapshot, intent, excluded));
        }
        logChanges(step, before, step.datapath().quarantine());
    }

    /** Returns true if only unaffected pools have changed since the search, so that it would have the same result. */
    private static boolean stillApplies(Quarantine quarantine, SwitchIntent intent) {
        return quarantine
                .examined()
                .flatMap(examined -> ComparisonScope.onlyPools(examined, intent))
                .filter(changed -> changed.stream()
                        .noneMatch(pool -> quarantine.excludes(Scope.POOL, pool)
                                || quarantine.retained().listeners().stream()
                                        .anyMatch(listener -> listener.reaches(pool))))
                .isPresent();
    }

    /** Records the quarantine, and returns the intent without the excluded objects. */
    private static SwitchIntent exclude(
            StepContext step, SwitchSnapshot snapshot, SwitchIntent intent, List<Defect> excluded) {
        Quarantine before = step.datapath().quarantine();
        Quarantine next = before.with()
                .excluded(excluded)
                .examined(Optional.of(intent).filter(_ -> !excluded.isEmpty()))
                .build();
        SwitchIntent rest = excluded.isEmpty()
                ? intent
                : intent.with(
                        intent.listeners().stream()
                                .filter(listener -> !next.excludes(Scope.LISTENER, listener.id()))
                                .toList(),
                        intent.pools().stream()
                                .filter(pool -> !next.excludes(Scope.POOL, pool.id()))
                                .toList());
        var retained = new RetainedFlows(
                uninstalledPools(step.log().cluster(), rest),
                intent.listeners().stream()
                        .filter(listener -> next.excludes(Scope.LISTENER, listener.id()))
                        .toList());
        if (!retained.covers(before.retained())) {
            // Flows that are no longer retained must go, even if the intent is the same.
            step.setDatapath(step.datapath().invalidated());
        }
        step.setDatapath(step.datapath().withQuarantine(withImpact(next.withRetained(retained), snapshot, intent)));
        return rest;
    }

    /**
     * Returns the pools that have a generation but are not in the intent. A pool without a generation has no flows to
     * keep.
     */
    private static SortedSet<Integer> uninstalledPools(ClusterState cluster, SwitchIntent intent) {
        if (intent.pools().size() == cluster.model().pools().size()) {
            return Collections.emptySortedSet();
        }
        SortedSet<Integer> pools = new TreeSet<>(cluster.model().pools().keySet());
        intent.pools().forEach(pool -> pools.remove(pool.id()));
        pools.removeIf(pool -> cluster.generation(pool).isEmpty());
        return Collections.unmodifiableSortedSet(pools);
    }

    /** Finds out which of the affected listeners still forward by their installed flows. */
    private static Quarantine withImpact(Quarantine quarantine, SwitchSnapshot snapshot, SwitchIntent intent) {
        SortedSet<Integer> unserved = new TreeSet<>();
        SortedSet<IpAddress> vips = new TreeSet<>();
        if (!quarantine.defects().isEmpty()) {
            SortedSet<Integer> forwarding = RetainedFlows.forwardingListeners(snapshot.flowsWithoutSlots());
            for (ServedListener listener : intent.listeners()) {
                boolean affected = quarantine.of(Scope.LISTENER, listener.id()).isPresent()
                        || quarantine.of(Scope.POOL, listener.poolId()).isPresent();
                if (affected && forwarding.contains(listener.id())) {
                    vips.add(listener.vip());
                } else if (affected) {
                    unserved.add(listener.id());
                }
            }
        }
        return quarantine.with().unserved(unserved).vips(vips).build();
    }

    private static void logChanges(StepContext step, Quarantine before, Quarantine after) {
        after.excluded().stream()
                .filter(defect -> !before.excludes(defect.scope(), defect.id()))
                .forEach(defect -> Containment.logDefect(step, defect));
        before.excluded().stream()
                .filter(defect -> !after.excludes(defect.scope(), defect.id()))
                .forEach(defect -> step.logEvent(
                        Severity.INFO,
                        "defect-ended",
                        "internal error no longer occurs scope=%s id=%d",
                        defect.scope().name().toLowerCase(Locale.ROOT),
                        defect.id()));
        step.markDirtyIf(!before.excluded().equals(after.excluded())
                || !before.unserved().equals(after.unserved()));
    }
}
