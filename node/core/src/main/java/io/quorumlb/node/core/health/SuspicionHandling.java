package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.probe.MemberProbe;
import io.quorumlb.node.core.state.probe.MemberRecheck;
import io.quorumlb.node.core.state.probe.Suspicions;
import io.quorumlb.node.core.state.probe.Suspicions.Heard;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reacts to the suspicions of other nodes. A new suspicion about a member that is up here grants {@code fall} fast
 * probes, so the staggered probes of all observers act as one fast failure detector.
 *
 * <p>A faulty observer or a flapping member cannot multiply probes: each observer grants probes at most once per
 * interval, and the member's {@link MemberRecheck#allowance} bounds the total.
 */
public final class SuspicionHandling {
    private SuspicionHandling() {}

    /**
     * Records the current suspicions of another node.
     *
     * @param suspects the observer's observations of the members that it suspects, with current ages
     */
    public static void heard(StepContext step, NodeId observer, List<Observation> suspects) {
        if (suspects.isEmpty() && step.suspicions.isEmpty()) {
            return;
        }
        SortedMap<Integer, SortedMap<NodeId, Heard>> all = new TreeMap<>(step.suspicions.byMember());
        SortedSet<Integer> doubted = new TreeSet<>();
        for (Observation seen : suspects) {
            Optional<HealthMonitor> monitor = step.monitor(seen.memberId());
            if (monitor.isPresent()) {
                doubted.add(seen.memberId());
                doubt(step, all, observer, seen, monitor.get());
            }
        }
        all.replaceAll((member, observers) -> {
            Heard before = observers.get(observer);
            if (before == null || doubted.contains(member)) {
                return observers;
            }
            SortedMap<NodeId, Heard> next = new TreeMap<>(observers);
            next.put(observer, new Heard(step.now, before.paysAgainAt()));
            return next;
        });
        step.suspicions = new Suspicions(all);
    }

    private static void doubt(
            StepContext step,
            SortedMap<Integer, SortedMap<NodeId, Heard>> all,
            NodeId observer,
            Observation seen,
            HealthMonitor monitor) {
        Duration left = Verdicts.freshFor(monitor).minus(seen.age());
        SortedMap<NodeId, Heard> observers = new TreeMap<>(all.getOrDefault(seen.memberId(), new TreeMap<>()));
        Optional<Heard> before = Optional.ofNullable(observers.get(observer));
        MonotonicTime paysAgainAt = before.map(Heard::paysAgainAt).orElse(step.now);
        boolean newer = before.filter(heard -> heard.fresh(step.now)).isEmpty();
        MemberProbe probe = step.probes.get(seen.memberId());
        if (newer && left.isPositive() && step.now.reached(paysAgainAt) && probe != null && probe.up()) {
            step.put(seen.memberId(), probe.withRecheck(probe.recheck().bought(monitor.fall())));
            paysAgainAt = step.now.plus(monitor.interval());
        }
        observers.put(observer, new Heard(step.now.plus(left), paysAgainAt));
        all.put(seen.memberId(), observers);
    }

    static void due(StepContext step) {
        if (!step.suspicions.isEmpty()) {
            step.suspicions = step.suspicions.pruned(step.now);
        }
    }
}
