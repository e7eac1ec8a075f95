package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.ProposalQueue;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.gossip.state.VersionedRecord;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.leader.state.PlanningBasis;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.path.BlockedMembers;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Selects the pools for a planning scan: those whose inputs changed, and those whose {@link ScanTimes time} has come. */
final class PlanningScope {
    /** A scan takes no further pool after this many members, which keeps steps short. */
    private static final int MEMBERS_MAX = 200;

    /** The pause before the remaining pools are scanned. It leaves most of the CPU to the other tasks. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** Writes that overlap are planned together, so that they share Raft syncs, switch changes and gossip messages. */
    private static final Duration BATCH_WINDOW = Duration.ofMillis(100);

    /** The window doubles up to this length while each batch finds the previous one still in progress. */
    private static final Duration BATCH_WINDOW_MAX = Duration.ofMillis(400);

    private PlanningScope() {}

    /** Returns true if a pool is waiting for a scan. */
    static boolean hasDue(StepContext step) {
        return step.now.reached(step.planning().pausedUntil())
                && (step.planning().due().isDue(step.now) || RoutineGenerations.hasNext(step));
    }

    /** Removes and returns the deferred pools whose turn has come, and then those that have been due for the longest time. */
    static List<Pool> takeDue(StepContext step) {
        Deadlines due = step.planning().due();
        // More would time out and be proposed again, whereas a pool that waits gets one generation for all its changes.
        if (!hasDue(step)
                || Proposals.inFlight(step, ProposalTopic.GENERATION).size() >= ProposalQueue.GROUP_COMMANDS_MAX) {
            return List.of();
        }
        Model model = step.log().cluster().model();
        List<Pool> pools = new ArrayList<>();
        for (int id : RoutineGenerations.takeNext(step, MEMBERS_MAX)) {
            due = due.without(id);
            model.pools().find(id).ifPresent(pools::add);
        }
        int members = 0;
        while (members < MEMBERS_MAX && due.isDue(step.now)) {
            int id = due.first();
            due = due.without(id);
            model.pools().find(id).ifPresent(pools::add);
            members += model.membersOf(id).size();
        }
        step.setPlanning(step.planning()
                .with()
                .due(due)
                .pausedUntil(due.isDue(step.now) ? step.now.plus(PAUSE) : step.now)
                .build());
        return Collections.unmodifiableList(pools);
    }

    /** Makes pools due no later than the given time. */
    static void schedule(StepContext step, Collection<Integer> pools, MonotonicTime time) {
        Deadlines due = step.planning().due();
        for (int id : pools) {
            due = due.noLaterThan(id, time);
        }
        step.setPlanning(step.planning().withDue(due));
    }

    /**
     * Schedules the pools whose inputs changed since the last call.
     *
     * @param leads true if this node may propose generations
     */
    static void scheduleChanged(StepContext step, boolean leads) {
        ClusterState cluster = step.log().cluster();
        var basis = new PlanningBasis(
                List.of(
                        step.log().leadership(),
                        leads,
                        step.settings().voters(),
                        cluster.featureLevel(),
                        BlockedMembers.everywhere(step.state(), step.now)),
                cluster,
                step.probes(),
                step.probeSchedule().deleted(),
                step.datapath().handovers().pools(),
                held(step),
                fresh(step));
        PlanningBasis last = step.planning().basis().orElse(null);
        if (last == null || !last.conditions().equals(basis.conditions())) {
            outdatePlans(step, cluster.model().pools().keySet());
            schedule(step, cluster.model().pools().keySet(), step.now);
        } else {
            boolean written = leads && cluster.revision() != last.cluster().revision();
            SortedSet<Integer> changed = cluster.poolsChangedSince(last.cluster());
            outdatePlans(step, changed);
            schedule(step, changed, written ? batchEnd(step) : step.now);
            for (int id : changedByNodes(step, last, basis)) {
                schedule(step, List.of(id), FirstVerdicts.scanTime(step, id));
            }
        }
        step.setPlanning(step.planning().withBasis(Optional.of(basis)));
    }

    private static void outdatePlans(StepContext step, Collection<Integer> pools) {
        for (int id : pools) {
            PoolHistory history = step.planning().pool(id);
            history.planned()
                    .filter(last -> !last.outdated())
                    .ifPresent(last -> step.setPlanning(
                            step.planning().withPool(id, history.withPlanned(Optional.of(last.asOutdated())))));
        }
    }

    /** Returns the time at which a new write is planned: at once, unless an earlier change is still in progress. */
    private static MonotonicTime batchEnd(StepContext step) {
        if (step.now.reached(step.planning().batchUntil())) {
            boolean busy = !Proposals.inFlight(step, ProposalTopic.GENERATION).isEmpty()
                    || step.datapath().comparison().attempt().isPresent();
            Duration last = step.planning().batchWindow();
            boolean continues = !step.now.reached(step.planning().batchUntil().plus(BATCH_WINDOW));
            Duration window = !busy
                    ? Duration.ZERO
                    : continues && last.isPositive()
                            ? Collections.min(List.of(last.multipliedBy(2), BATCH_WINDOW_MAX))
                            : BATCH_WINDOW;
            step.setPlanning(step.planning()
                    .with()
                    .batchUntil(step.now.plus(window))
                    .batchWindow(window)
                    .build());
        }
        return step.planning().batchUntil();
    }

    /** Returns the pools with a pending generation whose handover has advanced in this node's switch. */
    static List<Integer> preparedHere(StepContext step, PlanningBasis last) {
        SortedSet<Integer> changed = step.datapath().handovers().pools().changedSince(last.handovers());
        return changed.isEmpty()
                ? List.of()
                : changed.stream().filter(id -> mayProceed(step, id)).toList();
    }

    /** Returns true if a change in a node's report of a pool can be the one that its generation waits for. */
    private static boolean mayProceed(StepContext step, int poolId) {
        return step.planning().pool(poolId).hasPendingCommit() && !ChangePreparation.awaitsPeer(step, poolId);
    }

    /** Returns the pools with a changed observation, or a changed report that a pending generation may wait for. */
    private static Collection<Integer> changedByNodes(StepContext step, PlanningBasis last, PlanningBasis now) {
        Model model = now.cluster().model();
        SortedSet<Integer> pools = new TreeSet<>(preparedHere(step, last));
        SortedSet<Duration> intervals = freshnessChanges(last.fresh(), now.fresh());
        if (!intervals.isEmpty()) {
            model.pools().forEach((id, pool) -> {
                if (intervals.contains(pool.monitor().interval())) {
                    pools.add(id);
                }
            });
        }
        SortedSet<Integer> members = changedLocalObservations(step, last.probes());
        members.addAll(now.deleted().changedSince(last.deleted()));
        for (var record : step.gossip().peers().entrySet()) {
            VersionedRecord content = record.getValue().content();
            RecordVersion known = last.held().getOrDefault(record.getKey(), RecordVersion.none(record.getKey()));
            if (known.incarnation() != content.incarnation()) {
                return model.pools().keySet();
            }
            if (known.version() == content.version()) {
                continue;
            }
            for (RecordEntry entry : content.entries().after(known.version())) {
                EntryKey key = entry.key();
                if (key.kind() == EntryKey.MEMBER) {
                    members.add(key.id());
                } else if (key.kind() == EntryKey.POOL && mayProceed(step, key.id())) {
                    pools.add(key.id());
                }
            }
        }
        members.forEach(id -> step.probeSchedule()
                .member(model, id)
                .or(() -> last.deleted().find(id))
                .ifPresent(member -> pools.add(member.poolId())));
        return pools;
    }

    /** Returns the members whose local observation changed. Nearly every probe repeats the previous result. */
    private static SortedSet<Integer> changedLocalObservations(StepContext step, IdMap<MemberProbe> before) {
        SortedSet<Integer> changed = new TreeSet<>();
        for (int id : step.probes().changedSince(before)) {
            if (!isSameObservation(step, id, before.get(id), step.probes().get(id))) {
                changed.add(id);
            }
        }
        return changed;
    }

    private static boolean isSameObservation(
            StepContext step, int id, @Nullable MemberProbe before, @Nullable MemberProbe now) {
        if (before == null || now == null) {
            return (before == null || before.health().isEmpty())
                    && (now == null || now.health().isEmpty());
        }
        return before.health().equals(now.health())
                && before.slow() == now.slow()
                && before.reportedWeight().equals(now.reportedWeight())
                && before.suspicion() == now.suspicion()
                && before.hostUnreachable() == now.hostUnreachable()
                && before.timedOut() == now.timedOut()
                && before.unconfirmed() == now.unconfirmed()
                && step.monitor(id)
                        .map(Verdicts::freshFor)
                        .filter(limit -> before.fresh(step.now, limit) == now.fresh(step.now, limit))
                        .isPresent();
    }

    private static SortedMap<NodeId, RecordVersion> held(StepContext step) {
        SortedMap<NodeId, RecordVersion> held = new TreeMap<>();
        step.gossip()
                .peers()
                .forEach((node, record) -> held.put(node, record.content().recordVersion(node)));
        return held;
    }

    /** Returns, for each peer, the probe intervals whose observations are still fresh according to their age bounds. */
    private static SortedMap<NodeId, SortedSet<Duration>> fresh(StepContext step) {
        SortedMap<NodeId, SortedSet<Duration>> fresh = new TreeMap<>();

        step.gossip()
                .peers()
                .forEach((node, record) -> record.covering()
                        .ifPresent(received ->
                                fresh.put(node, fresh(received.heartbeat().bounds(), received.age(step.now)))));
        return fresh;
    }

    /** Returns the probe intervals for which some node's observations became fresh or stale. */
    private static SortedSet<Duration> freshnessChanges(
            SortedMap<NodeId, SortedSet<Duration>> before, SortedMap<NodeId, SortedSet<Duration>> now) {
        if (before.equals(now)) {
            return Collections.emptySortedSet();
        }
        SortedSet<NodeId> nodes = new TreeSet<>(before.keySet());
        nodes.addAll(now.keySet());
        SortedSet<Duration> changes = new TreeSet<>();
        for (NodeId node : nodes) {
            SortedSet<Duration> old = before.getOrDefault(node, Collections.emptySortedSet());
            SortedSet<Duration> present = now.getOrDefault(node, Collections.emptySortedSet());
            old.stream().filter(interval -> !present.contains(interval)).forEach(changes::add);
            present.stream().filter(interval -> !old.contains(interval)).forEach(changes::add);
        }
        return Collections.unmodifiableSortedSet(changes);
    }

    private static SortedSet<Duration> fresh(SortedMap<Duration, Duration> bounds, Duration since) {
        SortedSet<Duration> fresh = new TreeSet<>();
        bounds.forEach((interval, bound) -> {
            if (bound.plus(since).compareTo(Verdicts.freshFor(interval)) <= 0) {
                fresh.add(interval);
            }
        });
        return Collections.unmodifiableSortedSet(fresh);
    }
}
