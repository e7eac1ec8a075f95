package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Limits the generations in flight that only apply configuration changes; further pools wait in arrival order. The rate of
 * these generations thus falls when commits get slow, which leaves an overloaded cluster's CPUs to writes and health changes.
 */
final class RoutineGenerations {
    private static final int IN_FLIGHT_MAX = 4;

    private RoutineGenerations() {}

    /** Queues a pool that was just planned and returns true, if its generation has to wait. */
    static boolean defer(StepContext step, int poolId) {
        boolean waits = routinePlan(step, poolId)
                        .filter(commit -> !isBeingPrepared(step, commit)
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
        return !step.planning().deferred().isEmpty() && room(step) > 0;
    }

    /** Removes and returns the waiting pools that may proceed. */
    static List<Integer> takeNext(StepContext step) {
        List<Integer> next = new ArrayList<>();
        Deadlines queue = step.planning().deferred();
        for (long room = room(step); room > 0 && !queue.isEmpty(); room--) {
            next.add(queue.first());
            queue = queue.without(next.getLast());
        }
        step.setPlanning(step.planning().withDeferred(queue));
        return next;
    }

    private static long room(StepContext step) {
        return IN_FLIGHT_MAX
                - Proposals.inFlight(step, ProposalTopic.GENERATION).stream()
                        .filter(key ->
                                routinePlan(step, Math.toIntExact(key.id())).isPresent())
                        .count();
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
    private static boolean isBeingPrepared(StepContext step, Plan.Commit commit) {
        return step.planning()
                .pool(commit.command().poolId())
                .preparation()
                .filter(begun -> begun.generation() == commit.command().number())
                .isPresent();
    }
}
