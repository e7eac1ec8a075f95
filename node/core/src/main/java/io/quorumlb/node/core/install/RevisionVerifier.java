package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.core.install.state.Quarantine;
import io.quorumlb.node.core.install.state.RevisionState;
import io.quorumlb.node.core.install.state.RevisionState.Source;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.AddressRedirects;
import io.quorumlb.node.core.report.Defects;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.report.state.VerifiedRevision;
import io.quorumlb.node.core.report.state.VerifiedRevision.Lag;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Determines the configuration revision that the switch has verified. A revision is verified once a flow dump matches
 * the desired state that was computed from it, and the tc filters of its addresses were read back.
 *
 * <p>A pool that cannot follow, for example because of a contained defect or an unresolved member, is reported as
 * lagging and does not hold back the others.
 */
public final class RevisionVerifier {
    private RevisionVerifier() {}

    /** Returns the origin of an intent that was just computed. */
    static Source source(StepContext step, SwitchIntent intent) {
        ClusterState cluster = step.log().cluster();
        SortedMap<Integer, String> omitted = new TreeMap<>();
        step.datapath()
                .parts()
                .outdatedPools()
                .forEach(pool -> omitted.put(pool, "the pool's current generation cannot be installed"));
        Quarantine quarantine = step.datapath().quarantine();
        for (Defect defect : quarantine.defects()) {
            if (defect.scope() == Defect.Scope.POOL) {
                omitted.put(defect.id(), Defects.describe(cluster.model(), defect));
            }
        }
        for (ServedListener listener : quarantine.retained().listeners()) {
            quarantine
                    .of(Defect.Scope.LISTENER, listener.id())
                    .ifPresent(defect -> omitted.put(listener.poolId(), Defects.describe(cluster.model(), defect)));
        }
        return new Source(intent, cluster.revision(), cluster.model(), omitted);
    }

    /** Records the desired state with which the switch is compared from now on. */
    static void onDesired(StepContext step, Source source) {
        step.setRevisions(step.datapath().revisions().withDesired(Optional.of(source)));
    }

    public static void tick(StepContext step) {
        RevisionState before = step.datapath().revisions();
        var inputs = DecisionInputs.of(
                before.desired(), step.datapath().comparison(), step.network().view(), step.settings());
        if (inputs.isSameAs(before.inputs())) {
            return;
        }
        Optional<Source> matched = before.desired()
                .flatMap(desired -> step.datapath()
                        .comparison()
                        .poolsDifferingFrom(desired.intent())
                        .map(pools -> omitting(desired, pools)))
                .or(before::matched);
        VerifiedRevision verified =
                matched.map(source -> verified(step, source, before.verified())).orElse(VerifiedRevision.NONE);
        step.setRevisions(
                before.with().matched(matched).verified(verified).inputs(inputs).build());
        step.markDirtyIf(!verified.equals(before.verified()));
    }

    /** Omits the pools that wait for a later batch, and those whose listeners fall back to one of them. */
    private static Source omitting(Source source, SortedSet<Integer> pools) {
        SortedMap<Integer, String> omitted = new TreeMap<>(source.omitted());
        for (int pool : pools) {
            omitted.putIfAbsent(pool, "installing");
            source.model()
                    .listenersReaching(pool)
                    .forEach(listener -> omitted.putIfAbsent(listener.poolId(), "installing"));
        }
        return new Source(source.intent(), source.revision(), source.model(), omitted);
    }

    private static VerifiedRevision verified(StepContext step, Source matched, VerifiedRevision before) {
        SortedMap<Integer, Lag> lagging = new TreeMap<>();
        matched.omitted().forEach((pool, reason) -> lagging.put(pool, new Lag(before.of(pool), reason)));
        // The missing filter may have been there before, so no earlier revision holds either.
        AddressRedirects.unreachablePools(
                        step.settings(), matched.model(), step.network().view())
                .forEach((pool, reason) -> lagging.put(pool, new Lag(0, reason)));
        return new VerifiedRevision(matched.revision(), lagging);
    }
}
