package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.MemberRecheck;
import io.quorumlb.node.core.health.state.Suspicions;
import io.quorumlb.node.core.health.state.Suspicions.PeerSuspicion;
import io.quorumlb.node.core.state.StepContext;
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
public final class SuspicionHandler {
    private SuspicionHandler() {}

    /**
     * Records the current suspicions of another node.
     *
     * @param suspects the observer's observations of the members that it suspects, with current ages
     */
    public static void onSuspicions(StepContext step, NodeId observer, List<Observation> suspects) {
        if (suspects.isEmpty() && step.suspicions().isEmpty()) {
            return;
        }
        SortedMap<Integer, SortedMap<NodeId, PeerSuspicion>> all =
                new TreeMap<>(step.suspicions().byMember());
        SortedSet<Integer> suspected = new TreeSet<>();
        for (Observation seen : suspects) {
            Optional<HealthMonitor> monitor = step.monitor(seen.memberId());
            if (monitor.isPresent()) {
                suspected.add(seen.memberId());
                recordSuspicion(step, all, observer, seen, monitor.get());
            }
        }
        all.replaceAll((member, observers) -> {
            PeerSuspicion before = observers.get(observer);
            if (before == null || suspected.contains(member)) {
                return observers;
            }
            SortedMap<NodeId, PeerSuspicion> next = new TreeMap<>(observers);
            next.put(observer, new PeerSuspicion(step.now, before.nextGrantAt()));
            return next;
        });
        step.setSuspicions(new Suspicions(all));
    }

    private static void recordSuspicion(
            StepContext step,
            SortedMap<Integer, SortedMap<NodeId, PeerSuspicion>> all,
            NodeId observer,
            Observation seen,
            HealthMonitor monitor) {
        Duration left = Verdicts.freshFor(monitor).minus(seen.age());
        SortedMap<NodeId, PeerSuspicion> observers = new TreeMap<>(all.getOrDefault(seen.memberId(), new TreeMap<>()));
        Optional<PeerSuspicion> before = Optional.ofNullable(observers.get(observer));
        MonotonicTime nextGrantAt = before.map(PeerSuspicion::nextGrantAt).orElse(step.now);
        boolean newer = before.filter(suspicion -> suspicion.fresh(step.now)).isEmpty();
        MemberProbe probe = step.probes().get(seen.memberId());
        if (newer && left.isPositive() && step.now.reached(nextGrantAt) && probe != null) {
            if (probe.up()) {
                step.putProbe(seen.memberId(), probe.withRecheck(probe.recheck().granted(monitor.fall())));
            }
            // This also keeps the record of a brief suspicion, which MissedMembers needs while the member is down here.
            nextGrantAt = step.now.plus(monitor.interval());
        }
        observers.put(observer, new PeerSuspicion(step.now.plus(left), nextGrantAt));
        all.put(seen.memberId(), observers);
    }

    static void tick(StepContext step) {
        if (!step.suspicions().isEmpty()) {
            step.setSuspicions(step.suspicions().pruned(step.now));
        }
    }
}
