package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.ProposalQueue;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Limits the generations in flight that only apply configuration changes; further pools wait in arrival order. The rate of
 * these generations thus falls when commits or the leader's installs get slow, which leaves an overloaded cluster's CPUs to writes and health changes.
 */
final class RoutineGenerations {
    /** Half of a Raft log entry; the rest is left to writes. */
    private static final int IN_FLIGHT_MAX = ProposalQueue.GROUP_COMMANDS_MAX / 2;

    /** Some room stays, so that a leader whose switch is stuck does not stop the other nodes' changes. */
    private static final int IN_FLIGHT_MIN = 4;

    /** Waiting pools proceed in groups, which share the fixed cost of an entry and of a bundle on every node. */
    private static final int GROUP_MIN = IN_FLIGHT_MAX / 2;

    private RoutineGenerations() {}

    /**
     * Queues a pool without planning it and returns true, if there is no room and only writes have changed it since its last
     * plan. Further writes would outdate a new plan before its turn.
     */
    static boolean deferUnplanned(StepContext step, Pool pool, PoolView view) {
        ClusterState cluster = step.log().cluster();
        PoolHistory history = step.planning().pool(pool.id());
        long number = cluster.generationNumber(pool.id());
        boolean waits = history.planned()
                        .filter(last -> last.outdated()
                                && last.generation() == number
                                && (last.plan() instanceof Plan.Keep
                                        || routinePlan(step, pool.id()).isPresent()))
                        .filter(last -> room(step) <= 0 && last.view().equals(view))
                        .isPresent()
                && !pool.singlePrimary()
                && !isBeingPrepared(step, pool.id(), number + 1)
                && !servesHeldMember(cluster, pool.id());
        if (waits) {
            step.setPlanning(
                    step.planning().withDeferred(step.planning().deferred().noLaterThan(pool.id(), step.now)));
        }
        return waits;
    }

    private static boolean servesHeldMember(ClusterState cluster, int poolId) {
        return cluster.generation(poolId).stream()
                .flatMap(current -> current.eligible().stream())
                .anyMatch(member -> cluster.heldHealth(member.id()).equals(Optional.of(Health.DOWN)));
    }

    /** Queues a pool that was just planned and returns true, if its generation has to wait. */
    static boolean defer(StepContext step, int poolId) {
        boolean waits = routinePlan(step, poolId)
                        .filter(commit -> !isBeingPrepared(
                                        step, poolId, commit.command().number())
                                && !ChangePreparation.isUrgent(step.log().cluster(), commit))
                        .isPresent()
                && room(step) <= 0;
        Deadlines queue = step.planning().deferred();
        step.setPlanning(
                step.planning().withDeferred(waits ? queue.noLaterThan(poolId, step.now) : queue.without(poolId)));
        return waits;
    }

    static boolean isDeferred(StepContext step, int poolId) {
        return step.planning().deferred().byId().containsKey(poolId);
    }

    /** Returns true if a waiting pool may proceed. */
    static boolean hasNext(StepContext step) {
        if (step.planning().deferred().isEmpty()) {
            return false;
        }
        long room = room(step);
        return room >= GROUP_MIN || (room > 0 && inFlight(step) == 0);
    }

    /** Removes and returns the waiting pools that may proceed, but no further pool after the given number of members. */
    static List<Integer> takeNext(StepContext step, int membersMax) {
        List<Integer> next = new ArrayList<>();
        Deadlines queue = step.planning().deferred();
        int members = 0;
        for (long room = hasNext(step) ? room(step) : 0; room > 0 && members < membersMax && !queue.isEmpty(); room--) {
            next.add(queue.first());
            members += step.log().cluster().model().membersOf(next.getLast()).size();
            queue = queue.without(next.getLast());
        }
        step.setPlanning(step.planning().withDeferred(queue));
        return next;
    }

    private static long room(StepContext step) {
        return Math.max(IN_FLIGHT_MIN, IN_FLIGHT_MAX - uninstalledPools(step)) - inFlight(step);
    }

    private static long inFlight(StepContext step) {
        return Proposals.inFlight(step, ProposalTopic.GENERATION).stream()
                .filter(key -> routinePlan(step, Math.toIntExact(key.id())).isPresent())
                .count();
    }

    /** Returns the number of pools that wait for this node's switch. A change of health would wait behind them. */
    private static int uninstalledPools(StepContext step) {
        return step.datapath()
                .comparison()
                .basis()
                .map(basis -> basis.suspects().pools().size())
                .orElse(0);
    }

    private static Optional<Plan.Commit> routinePlan(StepContext step, int poolId) {
        return step.planning()
                .pool(poolId)
                .planned()
                .flatMap(last -> last.plan() instanceof Plan.Commit commit
                                && commit.command().cause() == GenerationCause.CONFIGURATION
                        ? Optional.of(commit)
                        : Optional.empty());
    }

    /** A preparation expires, so its generation must not wait. */
    private static boolean isBeingPrepared(StepContext step, int poolId, long generation) {
        return step.planning()
                .pool(poolId)
                .preparation()
                .filter(begun -> begun.generation() == generation)
                .isPresent();
    }
}
