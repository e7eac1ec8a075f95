package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ConcurrentWrites;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.PoolStart;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.Optional;

/** The special cases that delay, narrow or adjust a planned generation before the leader proposes it. */
final class ProposalConditions {
    /** After this many stale proposals in a row, changes of health are proposed without the configuration's changes. */
    static final int STALE_MAX = 2;

    private ProposalConditions() {}

    /** Returns the generation to propose now; empty if the plan has none, or if it must wait. */
    static Optional<Plan.Commit> due(StepContext step, Pool pool, PoolHistory.Planned planned) {
        if (RoutineGenerations.defer(step, pool.id())
                || !(healthOnlyIfStarved(step, pool, planned) instanceof Plan.Commit commit)
                || isFirstAndEarly(step, pool, commit)
                || Successions.delays(step, pool, commit.command())) {
            return Optional.empty();
        }
        Command.CommitGeneration command = adjustToPoolStart(step, pool, commit.command());
        return awaitsPreparation(step, pool, commit, command)
                ? Optional.empty()
                : Optional.of(new Plan.Commit(command, commit.movement(), commit.byHealth(), commit.holds()));
    }

    /** Returns true while the nodes prepare their switches for a planned change. */
    private static boolean awaitsPreparation(
            StepContext step, Pool pool, Plan.Commit planned, Command.CommitGeneration command) {
        return !pool.singlePrimary()
                && !ChangePreparation.isUrgent(step.log().cluster(), planned)
                && !ChangePreparation.advance(step, pool, command);
    }

    /** Returns the generation with the handover that it needs if the pool has just begun to serve. */
    private static Command.CommitGeneration adjustToPoolStart(
            StepContext step, Pool pool, Command.CommitGeneration command) {
        if (command.handoverFrom() == 0) {
            return command;
        }
        return PoolStart.continuedBy(step.log().cluster(), pool, command)
                .filter(start -> isYoungerThan(step, start.first(), PoolStart.length(pool)))
                .map(start -> start.adjust(step.log().cluster(), command))
                .orElse(command);
    }

    /** Both clocks must agree: a node that replays its log has only just applied old generations. */
    private static boolean isYoungerThan(StepContext step, PoolGeneration generation, Duration limit) {
        NodeState state = step.state();
        long committed = generation.committedMillis();
        return (committed == 0 || state.replicatedTime(step.now) - committed < limit.toMillis())
                && state.appliedAgo(generation.poolId(), generation.number(), step.now)
                        .filter(age -> age.compareTo(limit) < 0)
                        .isPresent();
    }

    /** Returns the plan, or only its changes of health if writes to the pool keep invalidating the whole of it. */
    private static Plan healthOnlyIfStarved(StepContext step, Pool pool, PoolHistory.Planned planned) {
        boolean starved = planned.plan() instanceof Plan.Commit
                && step.planning().pool(pool.id()).staleProposals() >= STALE_MAX
                && ConcurrentWrites.tolerated(step.log().cluster());
        return starved && Planner.healthOnly(step.log().cluster(), pool, planned.view()) instanceof Plan.Commit health
                ? health
                : planned.plan();
    }

    /** Returns true if the pool's first traffic waits for the choice of the slot function, or for more verdicts. */
    private static boolean isFirstAndEarly(StepContext step, Pool pool, Plan.Commit commit) {
        return commit.command().effectiveWeights().values().stream().anyMatch(weight -> weight > 0)
                && (SlotFunctionChoice.pending(step) || FirstVerdicts.delaysTraffic(step, pool));
    }
}
