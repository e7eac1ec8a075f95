package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.OwnRecord;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.gossip.state.VersionedRecord;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.leader.state.PlanningBasis;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Selects the pools for a planning scan. With up to 1,000 members every scan covers all pools. Above that it covers the
 * pools whose inputs changed, the pools whose plan depends on time, and some of the others round-robin. One round over
 * 10,000 members takes about 10 s.
 */
final class PlanningScope {
    /** Up to this member count, every scan covers all pools. */
    static final int FULL_SCAN_MEMBERS_MAX = 1000;

    /** Above it, the number of unchanged members added per round-robin step. */
    private static final int ROUND_ROBIN_MEMBERS = 100;

    /** The interval between round-robin steps, so that a scan triggered by one member stays cheap. */
    private static final Duration ROUND_ROBIN_PERIOD = Duration.ofMillis(100);

    private PlanningScope() {}

    /**
     * One planning scan.
     *
     * @param pools the pools to scan
     * @param basis the inputs of the scan
     */
    record Scan(List<Pool> pools, PlanningBasis basis) {}

    /**
     * Returns the next scan.
     *
     * @param freed the pools whose proposal has finished
     * @param all true to force a scan of all pools
     */
    static Scan next(StepContext step, SortedSet<Integer> freed, boolean all) {
        Model model = step.log.cluster().model();
        SortedMap<NodeId, SortedSet<Duration>> fresh = fresh(step);
        Optional<SortedSet<Integer>> changed = all || model.members().size() <= FULL_SCAN_MEMBERS_MAX
                ? Optional.empty()
                : step.planning.basis().flatMap(last -> changedPools(step, last, fresh));
        SortedSet<Integer> ids = new TreeSet<>();
        int cursor = step.planning.basis().map(PlanningBasis::cursor).orElse(0);
        MonotonicTime cursorMovedAt =
                step.planning.basis().map(PlanningBasis::cursorMovedAt).orElse(step.now);
        if (changed.isPresent()) {
            ids.addAll(changed.get());
            ids.addAll(freed);
            addTimeDependentPools(step, ids);
            if (step.now.reached(cursorMovedAt.plus(ROUND_ROBIN_PERIOD))) {
                cursor = addRoundRobinPools(model, cursor, ids);
                cursorMovedAt = step.now;
            }
        } else {
            ids.addAll(model.pools().keySet());
        }
        List<Pool> pools =
                ids.stream().map(model.pools()::get).filter(Objects::nonNull).toList();
        int members = pools.stream()
                .mapToInt(pool -> model.membersOf(pool.id()).size())
                .sum();
        return new Scan(
                pools,
                new PlanningBasis(
                        step.log.cluster(),
                        step.log.leadership(),
                        step.probes,
                        held(step),
                        fresh,
                        cursor,
                        cursorMovedAt,
                        members));
    }

    /** Returns the pools whose inputs changed since the last scan; empty if any pool may be affected. */
    private static Optional<SortedSet<Integer>> changedPools(
            StepContext step, PlanningBasis last, SortedMap<NodeId, SortedSet<Duration>> fresh) {
        if (!last.leadership().equals(step.log.leadership())) {
            return Optional.empty();
        }
        ClusterState before = last.cluster();
        ClusterState now = step.log.cluster();
        SortedSet<Integer> pools = now.poolsChangedSince(before);
        SortedSet<Duration> intervals = freshnessChanges(last.fresh(), fresh);
        if (!intervals.isEmpty()) {
            now.model().pools().forEach((id, pool) -> {
                if (intervals.contains(pool.monitor().interval())) {
                    pools.add(id);
                }
            });
        }
        SortedSet<Integer> members = changedLocalObservations(step, last.probes());
        for (var record : step.gossip.peers().entrySet()) {
            VersionedRecord content = record.getValue().content();
            RecordVersion known = last.held().getOrDefault(record.getKey(), RecordVersion.none(record.getKey()));
            if (known.incarnation() != content.incarnation()) {
                return Optional.empty();
            }
            content.entries().after(known.version()).stream()
                    .map(RecordEntry::key)
                    .filter(key -> key.kind() == EntryKey.MEMBER)
                    .forEach(key -> members.add(key.id()));
        }
        members.forEach(id -> now.model().members().find(id).map(Member::poolId).ifPresent(pools::add));
        return Optional.of(pools);
    }

    /** Returns the members whose local observation changed. Nearly every probe repeats the previous result. */
    private static SortedSet<Integer> changedLocalObservations(StepContext step, IdMap<MemberProbe> before) {
        SortedSet<Integer> changed = new TreeSet<>();
        for (int id : step.probes.changedSince(before)) {
            if (!isSameObservation(step, id, before.get(id), step.probes.get(id))) {
                changed.add(id);
            }
        }
        return changed;
    }

    private static boolean isSameObservation(
            StepContext step, int id, @Nullable MemberProbe before, @Nullable MemberProbe now) {
        if (before == null || now == null || !before.health().equals(now.health())) {
            return false;
        }
        return before.suspicion() == now.suspicion()
                && before.hostUnreachable() == now.hostUnreachable()
                && step.monitor(id)
                        .map(Verdicts::freshFor)
                        .filter(limit -> before.fresh(step.now, limit) == now.fresh(step.now, limit))
                        .isPresent();
    }

    private static SortedMap<NodeId, RecordVersion> held(StepContext step) {
        SortedMap<NodeId, RecordVersion> held = new TreeMap<>();
        step.gossip
                .peers()
                .forEach((node, record) -> held.put(node, record.content().recordVersion(node)));
        return held;
    }

    /** Returns, for each node, the probe intervals whose observations are still fresh according to their age bounds. */
    private static SortedMap<NodeId, SortedSet<Duration>> fresh(StepContext step) {
        SortedMap<NodeId, SortedSet<Duration>> fresh = new TreeMap<>();
        OwnRecord own = step.gossip.own();
        fresh.put(step.settings.self(), fresh(own.bounds(), step.now.since(own.boundsAt())));
        step.gossip
                .peers()
                .forEach((node, record) -> record.covering()
                        .ifPresent(received ->
                                fresh.put(node, fresh(received.heartbeat().bounds(), received.age(step.now)))));
        return fresh;
    }

    /** Returns the probe intervals for which some node's observations became fresh or stale. */
    private static SortedSet<Duration> freshnessChanges(
            SortedMap<NodeId, SortedSet<Duration>> before, SortedMap<NodeId, SortedSet<Duration>> now) {
        SortedSet<NodeId> nodes = new TreeSet<>(before.keySet());
        nodes.addAll(now.keySet());
        SortedSet<Duration> changes = new TreeSet<>();
        for (NodeId node : nodes) {
            SortedSet<Duration> old = before.getOrDefault(node, Collections.emptySortedSet());
            SortedSet<Duration> present = now.getOrDefault(node, Collections.emptySortedSet());
            old.stream().filter(interval -> !present.contains(interval)).forEach(changes::add);
            present.stream().filter(interval -> !old.contains(interval)).forEach(changes::add);
        }
        return changes;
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

    /** Adds the pools whose plan may change without new input, because a timer is running. */
    private static void addTimeDependentPools(StepContext step, SortedSet<Integer> ids) {
        boolean leads = step.log.leadership() instanceof Leadership.Leading;
        step.planning.pools().forEach((id, history) -> {
            if (history.isTimeDependent(leads)) {
                ids.add(id);
            }
        });
    }

    /** Adds the next pools in round-robin order, and returns the new cursor. */
    private static int addRoundRobinPools(Model model, int last, SortedSet<Integer> ids) {
        int members = 0;
        int cursor = last;
        for (int rounds = 0; rounds < 2 && members < ROUND_ROBIN_MEMBERS; rounds++) {
            for (int id : model.pools().keySet()) {
                if (id > cursor && members < ROUND_ROBIN_MEMBERS) {
                    members += Math.max(1, model.membersOf(id).size());
                    ids.add(id);
                    cursor = id;
                }
            }
            // Wraps around after the last pool.
            cursor = members < ROUND_ROBIN_MEMBERS ? 0 : cursor;
        }
        return cursor;
    }
}
