package io.quorumlb.node.core.health;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.health.state.BlindObserver;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Detects blind observers: nodes that see every member of a pool down while a majority of the voters sees them up. A
 * blind node has one vote and changes no table. It is reported because its own link needs repair, not the members.
 */
final class BlindObservers {
    /** A single unreachable member may be a fault on that member's path, unless the pool has only one member. */
    private static final int MEMBERS_MIN = 2;

    private BlindObservers() {}

    /**
     * Updates the set of blind nodes and logs each once: this node always, other nodes only on the leader. A node stays
     * blind until it sees a member up. A second blind observer removes the majority to compare with, which must not
     * clear the first.
     */
    static void check(StepContext step) {
        NodeState state = step.state();
        SortedMap<NodeId, BlindObserver> blind = new TreeMap<>();
        if (!step.service().blind().isEmpty()) {
            Observations observations = new Observations(state, step.now);
            step.service().blind().forEach((node, since) -> {
                if (isReportedHere(step, node) && isStillBlind(step, node, since, observations)) {
                    blind.put(node, since);
                }
            });
        }
        find(state, step.now).forEach((node, found) -> {
            if (isReportedHere(step, node) && blind.putIfAbsent(node, found) == null) {
                step.logEvent(Severity.WARNING, "blind-observer", "blind observer: %s", found.message());
                step.markDirty();
            }
        });
        step.setBlindObservers(blind);
    }

    private static boolean isReportedHere(StepContext step, NodeId node) {
        // WitnessCoverage reports a witness.
        return !step.settings().membership().isWitness(node)
                && (node.equals(step.settings().self()) || step.log().leadership() instanceof Leadership.Leading);
    }

    private static boolean isStillBlind(StepContext step, NodeId node, BlindObserver blind, Observations observations) {
        Pool pool = step.log().cluster().model().pools().get(blind.poolId());
        if (pool == null) {
            return false;
        }
        SortedSet<NodeId> seeingNodes = new TreeSet<>();
        step.log()
                .cluster()
                .model()
                .presentMembersOf(pool.id())
                .forEach(member -> observations.of(member.id()).stream()
                        .filter(seen -> seen.health() == Health.UP
                                && seen.age().compareTo(Verdicts.freshFor(pool.monitor())) <= 0)
                        .forEach(seen -> seeingNodes.add(seen.observer())));
        if (seeingNodes.contains(node)) {
            step.logEvent(Severity.INFO, "blind-observer-sees", "node %s reaches members again", node);
            step.markDirty();
        } else if (seeingNodes.isEmpty()) {
            step.logEvent(
                    Severity.INFO,
                    "blind-observer-confirmed",
                    "no node sees a member of pool %s up any more, which confirms the observations of node %s",
                    pool.name(),
                    node);
            step.markDirty();
        }
        return !seeingNodes.isEmpty() && !seeingNodes.contains(node);
    }

    /** Returns the nodes that are blind according to the latest observations. */
    private static SortedMap<NodeId, BlindObserver> find(NodeState state, MonotonicTime now) {
        SortedMap<NodeId, BlindObserver> blind = new TreeMap<>();
        SortedMap<Integer, SortedSet<NodeId>> candidates = candidates(state);
        if (candidates.isEmpty()) {
            return blind;
        }
        Observations observations = new Observations(state, now);
        candidates.forEach((poolId, nodes) -> {
            Pool pool = state.cluster().model().pools().get(poolId);
            if (pool != null) {
                List<List<Observation>> up = seenUp(state, pool, observations);
                nodes.stream()
                        .filter(node ->
                                !up.isEmpty() && up.stream().allMatch(seen -> seesDown(node, seen, pool.monitor())))
                        .forEach(node -> blind.putIfAbsent(
                                node,
                                new BlindObserver(
                                        pool.id(),
                                        "node %s cannot reach any of the %d members of pool %s that a majority sees up"
                                                .formatted(node, up.size(), pool.name()))));
            }
        });
        return blind;
    }

    /** Returns the observations of each member that a majority sees up; empty if there are too few such members. */
    private static List<List<Observation>> seenUp(NodeState state, Pool pool, Observations observations) {
        List<Member> members = state.cluster().model().presentMembersOf(pool.id());
        List<List<Observation>> up = members.stream()
                .map(member -> observations.of(member.id()))
                .filter(seen -> Verdicts.decide(seen, state.settings().voters(), pool.monitor()) instanceof Verdict.Up)
                .toList();
        return up.size() >= MEMBERS_MIN || up.size() == members.size() ? up : List.of();
    }

    /** Returns, by pool, the nodes that see some members down and none up. The result is almost always empty. */
    private static SortedMap<Integer, SortedSet<NodeId>> candidates(NodeState state) {
        SortedMap<Integer, SortedSet<NodeId>> candidates = new TreeMap<>();
        var observations = new Observations(state, state.steppedAt());
        candidate(state, state.settings().self(), MemberProbe.DOWN.ids(state.probes()), observations::own, candidates);
        state.gossip()
                .peers()
                .forEach((node, held) -> candidate(
                        state,
                        node,
                        held.content().entries().down(),
                        id -> held.observation(id, state.steppedAt()),
                        candidates));
        return candidates;
    }

    private static void candidate(
            NodeState state,
            NodeId node,
            Collection<Integer> down,
            Function<Integer, Optional<Observation>> observation,
            SortedMap<Integer, SortedSet<NodeId>> candidates) {
        Model model = state.cluster().model();
        for (int pool : model.poolsOf(down)) {
            if (model.membersOf(pool).stream()
                    .flatMap(member -> observation.apply(member.id()).stream())
                    .allMatch(seen -> seen.health() == Health.DOWN)) {
                candidates.computeIfAbsent(pool, _ -> new TreeSet<>()).add(node);
            }
        }
    }

    private static boolean seesDown(NodeId node, List<Observation> observations, HealthMonitor monitor) {
        return observations.stream()
                .anyMatch(seen -> seen.observer().equals(node)
                        && seen.health() == Health.DOWN
                        && seen.age().compareTo(Verdicts.freshFor(monitor)) <= 0);
    }
}
