package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.FormerLeases;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.PrimaryChoice;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Primacy;
import io.quorumlb.node.core.leader.state.Fences;
import io.quorumlb.node.core.leader.state.Fences.Fence;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalKey;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides when a single-primary pool may admit its next primary: once every node has verified the fence, or once every
 * lease from before the fence has expired.
 */
public final class Successions {
    /** Covers different clock rates, and requests that have already passed a lease gate. */
    public static final Duration MARGIN = Duration.ofMillis(1500);

    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration UNFENCED_POLL = Duration.ofMillis(500);

    private Successions() {}

    public static void tick(StepContext step) {
        if (!step.needsChecks()) {
            return;
        }
        ClusterState cluster = step.log().cluster();
        Fences before = step.leaderTasks().fences();
        IdMap<Fence> fences = IdMap.empty();
        List<PoolGeneration> unleased = new ArrayList<>();
        for (int id : Pool.SINGLE_PRIMARY.ids(cluster.model().pools())) {
            Optional<PoolGeneration> current = cluster.generation(id);
            long number =
                    current.flatMap(PoolGeneration::primacy).map(Primacy::fence).orElse(0L);
            if (number > 0) {
                fences = fences.with(
                        id,
                        before.byPool()
                                .find(id)
                                .filter(known -> known.generation() == number)
                                .orElseGet(() -> new Fence(number, cluster.revision(), step.now)));
            }
            current.filter(Successions::isUnleased).ifPresent(unleased::add);
        }
        boolean sameNodes =
                step.log().caughtUp() && before.nodes().equals(cluster.nodes().members());
        step.setFences(new Fences(
                fences, cluster.nodes().members(), sameNodes ? before.nodesSince() : step.now, formerLeaseEnds(step)));
        unleased.forEach(generation -> confirmLeases(step, generation));
        step.leaderTasks().fences().formerLeases().forEach((revision, end) -> {
            ProposalKey key = ProposalTopic.LEASE_END.key(revision);
            if (step.now.reached(end) && Proposals.mayPropose(step, key)) {
                Proposals.propose(step, key, new Command.EndFormerLeases(revision));
            }
        });
    }

    private static SortedMap<Long, MonotonicTime> formerLeaseEnds(StepContext step) {
        SortedMap<Long, MonotonicTime> ends = new TreeMap<>();
        step.log()
                .cluster()
                .formerLeases()
                .forEach(lease -> ends.merge(
                        lease.revision(),
                        step.now.plus(lease.length()).plus(MARGIN),
                        (one, other) -> one.reached(other) ? one : other));
        ends.replaceAll(step.leaderTasks().fences().formerLeases()::getOrDefault);
        return Collections.unmodifiableSortedMap(ends);
    }

    /** Returns the time within which every running lease of a pool ends. */
    private static Duration fenceWait(StepContext step, int poolId) {
        ClusterState cluster = step.log().cluster();
        return cluster.model()
                .pools()
                .find(poolId)
                .map(pool -> FormerLeases.longest(cluster, pool))
                .orElse(Duration.ZERO)
                .plus(MARGIN);
    }

    /** Returns true on the leader while a fence is too recent for every lease to have ended. */
    public static boolean isFencing(StepContext step) {
        IdMap<Fence> fences = step.leaderTasks().fences().byPool();
        return !fences.isEmpty()
                && Proposals.leads(step)
                && fences.keySet().stream()
                        .anyMatch(id -> step.planning().pool(id).hasPendingCommit()
                                && fences.find(id)
                                        .filter(fence -> !step.now.reached(fence.seenAt()
                                                .plus(fenceWait(step, id))
                                                .plus(POLL)))
                                        .isPresent());
    }

    private static void confirmLeases(StepContext step, PoolGeneration generation) {
        ProposalKey key = ProposalTopic.LEASE_CONFIRMATION.key(generation.poolId());
        if (Proposals.mayPropose(step, key)
                && unverified(step, generation.poolId(), generation.number(), generation.revision())
                        .isEmpty()) {
            Proposals.propose(step, key, new Command.ConfirmLeases(generation.poolId(), generation.number()));
        }
    }

    /** Returns true if a generation must wait, and schedules the pool's next scan in that case. */
    static boolean delays(StepContext step, Pool pool, Command.CommitGeneration command) {
        Optional<Member> successor = successor(step, pool, command);
        if (successor.isEmpty() || (isFenced(step, pool) && !awaitsBetter(step, pool, successor.get()))) {
            return false;
        }
        PlanningScope.schedule(step, List.of(pool.id()), step.now.plus(isOverdue(step, pool) ? UNFENCED_POLL : POLL));
        return true;
    }

    /** Returns the plan's holds, and the one for a wait that does not end by itself. */
    static List<Hold> holds(StepContext step, Pool pool, Plan plan) {
        if (!(plan instanceof Plan.Commit commit)
                || successor(step, pool, commit.command()).isEmpty()
                || !isOverdue(step, pool)) {
            return plan.holds();
        }
        Stream<Hold> unfenced = fence(step, pool)
                .map(fence -> unverified(step, pool.id(), fence.generation(), fence.revision()))
                .filter(nodes -> !nodes.isEmpty() && isUnleased(step, pool))
                .stream()
                .map(nodes -> new Hold(
                        Hold.UNFENCED_NODE,
                        "the next primary waits for %s, which may still forward as before the pool became a single-primary pool: start its controller, or shut the host down and run 'lbctl node remove'"
                                .formatted(nodes.stream().map(NodeId::value).collect(Collectors.joining(", ")))));
        return Stream.concat(plan.holds().stream(), unfenced).toList();
    }

    private static Optional<Member> successor(StepContext step, Pool pool, Command.CommitGeneration command) {
        ClusterState cluster = step.log().cluster();
        return command.effectiveWeights().entrySet().stream()
                .takeWhile(_ -> pool.singlePrimary())
                .filter(weight -> weight.getValue() > 0
                        && cluster.generation(pool.id())
                                .filter(last -> last.serves(weight.getKey()))
                                .isEmpty())
                .flatMap(weight -> cluster.model().members().find(weight.getKey()).stream())
                .findFirst();
    }

    private static boolean isFenced(StepContext step, Pool pool) {
        // A pool that replaces another does not count as serving before a request can reach it.
        List<Listener> listeners = step.log().cluster().listenersReaching(pool.id());
        if (!listeners.isEmpty()
                && listeners.stream()
                        .allMatch(listener -> FormerLeases.isFenced(step.log().cluster(), listener))) {
            return false;
        }
        if (isOverdue(step, pool) && !isUnleased(step, pool)) {
            return true;
        }
        // A node that has just been removed or replaced may have a lease, and reports nothing.
        return step.now.reached(step.leaderTasks().fences().nodesSince().plus(fenceWait(step, pool.id())))
                && fence(step, pool)
                        .filter(fence -> unverified(step, pool.id(), fence.generation(), fence.revision())
                                .isEmpty())
                        .isPresent();
    }

    private static boolean isOverdue(StepContext step, Pool pool) {
        return fence(step, pool)
                .filter(fence -> step.now.reached(fence.seenAt().plus(fenceWait(step, pool.id()))))
                .isPresent();
    }

    private static Optional<Fence> fence(StepContext step, Pool pool) {
        Optional<Long> committed = step.log()
                .cluster()
                .generation(pool.id())
                .flatMap(PoolGeneration::primacy)
                .map(Primacy::fence);
        return step.leaderTasks()
                .fences()
                .byPool()
                .find(pool.id())
                .filter(fence -> committed.equals(Optional.of(fence.generation())));
    }

    private static boolean isUnleased(StepContext step, Pool pool) {
        return step.log()
                .cluster()
                .generation(pool.id())
                .filter(Successions::isUnleased)
                .isPresent();
    }

    private static boolean isUnleased(PoolGeneration generation) {
        return generation.primacy().filter(Primacy::unleased).isPresent();
    }

    /** There is no failback, so a preferred member gets the time for its first verdict. */
    private static boolean awaitsBetter(StepContext step, Pool pool, Member successor) {
        ClusterState cluster = step.log().cluster();
        Comparator<Member> order = PrimaryChoice.order(cluster.generation(pool.id()));
        HealthMonitor monitor = pool.monitor();
        Duration limit = monitor.interval()
                .multipliedBy(Math.max(monitor.rise(), monitor.fall()) + 1L)
                .plus(monitor.timeout());
        return cluster.model().presentMembersOf(pool.id()).stream()
                .filter(member -> PrimaryChoice.isCandidate(cluster, member) && order.compare(member, successor) < 0)
                .map(member -> step.planning().member(member.id(), step.now))
                .anyMatch(history -> history.decided().isEmpty()
                        && history.undecidedSince()
                                .filter(since -> !step.now.reached(since.plus(limit)))
                                .isPresent());
    }

    /** Nodes out of service count too, because packets may still reach them. A report of any age will do. */
    private static List<NodeId> unverified(StepContext step, int poolId, long generation, long revision) {
        NodeState state = step.state();
        return step.settings().forwarders().stream()
                .filter(node -> ClusterViews.view(state, node, step.now)
                        .record()
                        .filter(record -> hasVerified(state.cluster(), record.report(), poolId, generation, revision))
                        .isEmpty())
                .toList();
    }

    /** The revision shows that the switch no longer has a deleted pool that this one replaces. */
    private static boolean hasVerified(
            ClusterState cluster, NodeReport report, int poolId, long generation, long revision) {
        return report.poolsById()
                        .find(poolId)
                        .filter(pool -> pool.generation() >= generation
                                && (pool.state() == InstallState.CONVERGED
                                        || pool.state() == InstallState.FROZEN
                                        || pool.state() == InstallState.NOT_SERVING))
                        .isPresent()
                && report.datapath()
                        .revision()
                        .filter(verified -> verified.gap(revision, poolId).isEmpty()
                                && cluster.model()
                                        .pools()
                                        .keySet()
                                        .containsAll(verified.lagging().keySet()))
                        .isPresent();
    }
}
