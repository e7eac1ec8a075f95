package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The planning history of one pool.
 *
 * @param freshSince the time since which this node has continuously had fresh observations from a majority of the
 *     voters
 * @param generationAt the time at which it applied the last generation that was not just a handover phase
 * @param recentFailures the members that a generation removed for health
 * @param massFailureAt the last time at which this node, as leader, held a mass failure
 * @param holds the changes that this node holds as leader
 * @param planned the last plan and its inputs
 * @param monitorKnownAt the time by which every voter has probed with the last changed monitor; empty if none has
 *     changed
 * @param appliedAt the time at which this process applied each retained generation
 * @param staleProposals the number of this node's proposals since the last generation that concurrent writes
 *     invalidated
 * @param preparation step 1 of the planned change that this node last began as leader
 * @param awaitedVerdicts true once the first generation has waited for the members' verdicts
 * @param reweightedAt the time at which this node applied the last change of the reported weights
 * @param emptyingSince the time since which the last members with traffic report weight 0
 */
@RecordBuilder
public record PoolHistory(
        Optional<MonotonicTime> freshSince,
        Optional<MonotonicTime> generationAt,
        SortedMap<Integer, RecentFailure> recentFailures,
        Optional<MonotonicTime> massFailureAt,
        List<Hold> holds,
        Optional<Planned> planned,
        Optional<MonotonicTime> monitorKnownAt,
        SortedMap<Long, MonotonicTime> appliedAt,
        int staleProposals,
        Optional<Preparation> preparation,
        boolean awaitedVerdicts,
        Optional<MonotonicTime> reweightedAt,
        Optional<MonotonicTime> emptyingSince)
        implements PoolHistoryBuilder.With {
    /** The empty history. */
    static final PoolHistory NONE = new PoolHistory(
            Optional.empty(),
            Optional.empty(),
            new TreeMap<>(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            new TreeMap<>(),
            0,
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty());

    /**
     * A member that went down.
     *
     * @param weight its previous effective weight
     * @param at the time at which this node applied the change
     */
    public record RecentFailure(int weight, MonotonicTime at) {}

    /**
     * Step 1 of a planned change.
     *
     * @param generation the number of the generation that waits for it
     * @param since the time of its first proposal
     */
    public record Preparation(long generation, MonotonicTime since) {}

    /**
     * A plan and its inputs.
     *
     * @param revision the configuration revision
     * @param generation the number of the current generation
     * @param view the health input
     * @param plan the result
     * @param outdated true once a later commit has changed the pool; commits to other pools leave the plan valid
     */
    public record Planned(long revision, long generation, PoolView view, Plan plan, boolean outdated) {
        /** Returns the same plan, as made from a later revision in which the pool is unchanged. */
        public Planned at(long later) {
            return new Planned(
                    later,
                    generation,
                    view,
                    plan instanceof Plan.Commit(var command, var movement, var byHealth, var holds)
                            ? new Plan.Commit(command.withRevision(later), movement, byHealth, holds)
                            : plan,
                    false);
        }

        /** Returns this plan after a change of its pool. */
        public Planned asOutdated() {
            return new Planned(revision, generation, view, plan, true);
        }
    }

    public PoolHistory {
        recentFailures = Collections.unmodifiableSortedMap(new TreeMap<>(recentFailures));
        holds = List.copyOf(holds);
        appliedAt = Collections.unmodifiableSortedMap(appliedAt);
    }

    /** Returns true if the last plan was a new generation. */
    public boolean hasPendingCommit() {
        return planned.filter(last -> last.plan() instanceof Plan.Commit).isPresent();
    }

    /** Drops the failures that are older than the window. Returns the same instance if there are none. */
    public PoolHistory withoutExpiredFailures(MonotonicTime now, Duration window) {
        SortedMap<Integer, RecentFailure> kept = new TreeMap<>(recentFailures);
        kept.values().removeIf(fall -> now.since(fall.at()).compareTo(window) > 0);
        return kept.size() == recentFailures.size() ? this : withRecentFailures(kept);
    }

    /** Returns the history after a generation with a new table or cause. */
    public PoolHistory withGeneration(MonotonicTime at, SortedMap<Integer, RecentFailure> failures) {
        return with().generationAt(Optional.of(at)).recentFailures(failures).build();
    }

    /** Returns the history after this process applied a generation. */
    public PoolHistory withApplied(long number, MonotonicTime at) {
        SortedMap<Long, MonotonicTime> applied = new TreeMap<>(appliedAt);
        applied.put(number, at);
        if (applied.size() > ClusterState.HISTORY_MAX) {
            applied.remove(applied.firstKey());
        }
        return with().appliedAt(applied).staleProposals(0).build();
    }
}
