package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Optional;

/** Computes and records the plan of a pool. A plan is reused while neither the pool nor its health changes. */
public final class PoolPlans {
    private PoolPlans() {}

    /** Returns the plan that this node would make for the pool as leader. */
    public static Plan plan(NodeState state, Pool pool, MonotonicTime now) {
        return planned(state, pool, HealthHistory.view(state, pool, new Observations(state, now), now))
                .plan();
    }

    /** Returns the plan that this node would make if every guard were overridden. */
    public static Plan unguarded(NodeState state, Pool pool, MonotonicTime now) {
        var view = HealthHistory.view(state, pool, new Observations(state, now), now);
        return Planner.unguarded(state.cluster(), pool, view.withPhase(PoolView.Phase.FREE));
    }

    /** Returns the last plan if neither the pool nor its health has changed since, and otherwise a new one. */
    static PoolHistory.Planned planned(NodeState state, Pool pool, PoolView view) {
        long revision = state.cluster().revision();
        long generation = state.cluster().generationNumber(pool.id());
        // Plans are marked as outdated up to the basis only.
        boolean marked = state.planning()
                .basis()
                .filter(basis -> basis.cluster().revision() == revision)
                .isPresent();
        return state.planning()
                .pool(pool.id())
                .planned()
                .filter(last -> !last.outdated()
                        && (marked || last.revision() == revision)
                        && last.generation() == generation
                        && last.view().equals(view))
                .map(last -> last.revision() == revision ? last : last.at(revision))
                .orElseGet(() -> new PoolHistory.Planned(
                        revision, generation, view, Planner.plan(state.cluster(), pool, view), false));
    }

    /**
     * Stores the plan and its holds, and logs each hold once when it starts and once when it ends. Transient holds are
     * not logged.
     */
    static void record(StepContext step, Pool pool, Optional<PoolHistory.Planned> planned, List<Hold> all) {
        List<Hold> holds = all.stream().filter(hold -> !hold.isTransient()).toList();
        PoolHistory history = step.planning().pool(pool.id());
        List<String> before = history.holds().stream().map(Hold::code).toList();
        List<String> after = holds.stream().map(Hold::code).toList();
        holds.stream()
                .filter(hold -> !before.contains(hold.code()))
                .forEach(
                        hold -> step.logEvent(Severity.WARNING, hold.code(), "pool=%s %s", pool.name(), hold.detail()));
        before.stream()
                .filter(code -> !after.contains(code))
                .forEach(code -> step.logEvent(Severity.INFO, "hold-ended", "pool=%s %s has ended", pool.name(), code));
        step.markDirtyIf(!holds.equals(history.holds()));
        PoolHistory next = history.with().planned(planned).holds(holds).build();
        boolean massFailure = after.contains(Guard.MASS_FAILURE.code());
        step.setPlanning(step.planning()
                .withPool(pool.id(), massFailure ? next.withMassFailureAt(Optional.of(step.now)) : next));
    }
}
