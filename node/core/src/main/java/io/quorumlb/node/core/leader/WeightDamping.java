package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.plan.WeightVotes;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the reported weights for a pool's next generation. Every change moves slots and starts a handover, so small
 * changes are ignored and the others are batched, unless traffic would meanwhile go to the wrong members.
 */
final class WeightDamping {
    private static final int PAUSE_INTERVALS = 5;
    private static final int CHANGE_PERCENT_MIN = 10;
    private static final OptionalInt ZERO = OptionalInt.of(0);

    private final NodeState state;
    private final ClusterState cluster;
    private final Pool pool;
    private final MonotonicTime now;
    private final PoolHistory history;
    private final ReportedWeights before;
    private final SortedSet<Integer> serving = new TreeSet<>();
    private final SortedMap<Integer, Integer> voted = new TreeMap<>();

    private boolean urgent;
    private boolean significant;
    private boolean anyDrains;
    private boolean anyReturns;
    private boolean anyStays;
    private boolean anyWilling;

    private WeightDamping(
            NodeState state, ClusterState cluster, Pool pool, Observations observations, MonotonicTime now) {
        this.state = state;
        this.cluster = cluster;
        this.pool = pool;
        this.now = now;
        this.history = state.planning().pool(pool.id());
        this.before = inPreparation().orElse(cluster.reportedWeights(pool.id()));
        cluster.generation(pool.id())
                .ifPresent(current -> current.eligible().forEach(member -> serving.add(member.id())));
        for (Member member : cluster.model().presentMembersOf(pool.id())) {
            count(
                    member,
                    Verdicts.fresh(
                            observations.of(member.id()), state.settings().voters(), pool.monitor()));
        }
    }

    /** Returns the weights to plan with. */
    static ReportedWeights choose(
            NodeState state, ClusterState cluster, Pool pool, Observations observations, MonotonicTime now) {
        return applies(cluster, pool)
                ? new WeightDamping(state, cluster, pool, observations, now).choose()
                : ReportedWeights.NONE;
    }

    private ReportedWeights choose() {
        if (emptiesPool() && graceEnd(pool, history).filter(now::reached).isEmpty()) {
            voted.keySet().removeAll(serving);
            serving.forEach(id -> before.of(id).ifPresent(weight -> voted.put(id, weight)));
            return urgent ? new ReportedWeights(voted) : before;
        }
        var next = new ReportedWeights(voted);
        boolean rescues = anyReturns && (!anyStays || cluster.empty(pool.id()));
        // A high weight of a dead or deleted member would cost the others their resolution.
        boolean outdated =
                next.highest() * 2 < before.highest() || !pool.monitor().readsWeight();
        boolean paused =
                inPreparation().isPresent() || !pauseEnd(pool, history).stream().allMatch(now::reached);
        return urgent || anyDrains || rescues || (!paused && (significant || outdated)) ? next : before;
    }

    /** Returns the pool's history with the time since which the votes would drain its last members. */
    static PoolHistory observe(StepContext step, Pool pool, Observations observations) {
        PoolHistory history = step.planning().pool(pool.id());
        ClusterState cluster = step.log().cluster();
        boolean empties = applies(cluster, pool)
                && new WeightDamping(step.state(), cluster, pool, observations, step.now).emptiesPool();
        return empties == history.emptyingSince().isPresent()
                ? history
                : history.withEmptyingSince(empties ? Optional.of(step.now) : Optional.empty());
    }

    /** Returns the end of the pause after the last change. */
    static Optional<MonotonicTime> pauseEnd(Pool pool, PoolHistory history) {
        return history.reweightedAt()
                .map(at -> at.plus(pool.monitor().interval().multipliedBy(PAUSE_INTERVALS)));
    }

    /** Returns the time until which the last members stay, because their successor may not have been probed yet. */
    static Optional<MonotonicTime> graceEnd(Pool pool, PoolHistory history) {
        return history.emptyingSince()
                .map(since -> since.plus(pool.monitor().interval())
                        .plus(pool.monitor().timeout()));
    }

    /** After the header is removed from the monitor, a member stays drained until new probes replace its votes. */
    private static boolean applies(ClusterState cluster, Pool pool) {
        return pool.monitor().readsWeight()
                || !cluster.reportedWeights(pool.id()).equals(ReportedWeights.NONE);
    }

    /** Returns the weights for which the switches are being prepared. Newer ones would move other slots. */
    private Optional<ReportedWeights> inPreparation() {
        long number = cluster.generationNumber(pool.id());
        return history.preparation()
                .filter(begun -> begun.generation() == number + 1
                        && !now.reached(begun.since().plus(ChangePreparation.WAIT_MAX)))
                .flatMap(_ -> history.planned())
                .map(planned -> planned.view().reportedWeights());
    }

    private boolean emptiesPool() {
        return anyDrains && !anyWilling;
    }

    private void count(Member member, List<Observation> fresh) {
        int id = member.id();
        SortedSet<NodeId> voters = state.settings().voters();
        Verdict verdict = Verdicts.of(fresh, voters);
        boolean serves = serving.contains(id);
        boolean heldUp = cluster.heldHealth(id).equals(Optional.of(Health.UP));
        if (verdict instanceof Verdict.Down && !serves && !heldUp) {
            if (before.drains(id) && pool.monitor().readsWeight()) {
                // As after an operator's drain, a failed check does not end its connections.
                voted.put(id, 0);
            }
            return;
        }
        boolean enabled = cluster.acceptsTraffic(member) && member.ceiling() > 0;
        boolean enters = enabled && !serves && verdict instanceof Verdict.Up;
        // A member enters only with a weight that a majority confirms.
        OptionalInt weight = WeightVotes.decide(enters ? ZERO : before.of(id), fresh, voters);
        if (heldUp && weight.equals(ZERO)) {
            weight = OptionalInt.empty();
        }
        weight.ifPresent(value -> voted.put(id, value));

        boolean changed = differs(before.of(id), weight);
        boolean willing = !weight.equals(ZERO);
        boolean stays = enabled && serves && willing && (heldUp || !(verdict instanceof Verdict.Down));
        significant |= changed;
        urgent |= changed
                && (before.drains(id)
                        ? heldUp
                        : enters && !state.penalty(member, now).heldDown());
        anyDrains |= changed && serves && !willing;
        anyReturns |= changed && enters && before.drains(id);
        anyStays |= stays;
        anyWilling |= stays || (enters && willing);
    }

    private static boolean differs(OptionalInt old, OptionalInt next) {
        return !old.equals(next)
                && (old.isEmpty()
                        || next.isEmpty()
                        || Math.abs(next.getAsInt() - old.getAsInt()) * 100 >= CHANGE_PERCENT_MIN * old.getAsInt());
    }
}
