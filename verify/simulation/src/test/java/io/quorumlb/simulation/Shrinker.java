package io.quorumlb.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Removes steps, nodes and traits from a plan for as long as it still fails. */
final class Shrinker {
    private final Predicate<RunPlan> fails;
    private final Set<RunPlan> tried = new HashSet<>();
    private RunPlan plan;

    private Shrinker(RunPlan plan, Predicate<RunPlan> fails) {
        this.plan = plan;
        this.fails = fails;
    }

    /** Returns a failing plan from which no single step or trait can be removed. */
    static RunPlan shrink(RunPlan failing, Predicate<RunPlan> fails) {
        var shrinker = new Shrinker(failing, fails);
        RunPlan before;
        do {
            before = shrinker.plan;
            shrinker.shrinkOnce();
        } while (!shrinker.plan.equals(before));
        return before;
    }

    private void shrinkOnce() {
        removeParts(plan.steps(), steps -> accept(new RunPlan(plan.world(), steps)));
        boolean _ = plan.world().nodes() > 3 && accept(3, plan.world().traits());
        removeParts(
                List.copyOf(plan.world().traits()),
                traits -> accept(plan.world().nodes(), Set.copyOf(traits)));
    }

    /** Tries to remove halves, then quarters, and at last single items, each from the end. */
    private static <T> void removeParts(List<T> items, Predicate<List<T>> accepts) {
        List<T> kept = items;
        for (int size = Math.ceilDiv(items.size(), 2); size > 0; size /= 2) {
            for (int end = kept.size(); end > 0; end -= size) {
                List<T> fewer = new ArrayList<>(kept);
                fewer.subList(Math.max(0, end - size), end).clear();
                kept = accepts.test(fewer) ? fewer : kept;
            }
        }
    }

    private boolean accept(int nodes, Set<Trait> traits) {
        return Trait.areCompatible(traits)
                && accept(new RunPlan(WorldSettings.of(plan.world().seed(), nodes, traits), plan.steps()));
    }

    private boolean accept(RunPlan smaller) {
        boolean accepted = smaller.steps().stream().allMatch(step -> step.fits(smaller.world()))
                && tried.add(smaller)
                && fails.test(smaller);
        plan = accepted ? smaller : plan;
        return accepted;
    }
}
