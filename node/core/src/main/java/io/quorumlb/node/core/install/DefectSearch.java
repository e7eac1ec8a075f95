package io.quorumlb.node.core.install;

import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Finds the pools and listeners for which the pipeline throws, by bisection. It needs no knowledge of the pipeline, so
 * it finds any defect. Of two objects that conflict, the one with the lower id stays: that is the older one, and the
 * same on every node.
 *
 * <p>Each faulty object among n costs about 2 log n flow computations.
 */
final class DefectSearch {
    private static final String TASK = "flow computation";

    private DefectSearch() {}

    /**
     * Returns the objects without which the flows of the intent can be computed.
     *
     * @throws RuntimeException if the flows cannot be computed even without any pool and listener
     */
    static List<Defect> find(SwitchIntent intent) {
        compute(intent.with(List.of(), List.of()));
        List<Defect> defects = new ArrayList<>();
        List<ServedPool> pools = new ArrayList<>();
        admit(
                intent.pools(),
                pools,
                some -> intent.with(List.of(), some),
                (pool, e) -> defects.add(Defect.of(Defect.Scope.POOL, pool.id(), TASK, e)));
        List<ServedListener> listeners = new ArrayList<>();
        admit(
                intent.listeners(),
                listeners,
                some -> intent.with(some, pools),
                (listener, e) -> defects.add(Defect.of(Defect.Scope.LISTENER, listener.id(), TASK, e)));
        return defects;
    }

    /** Adds to {@code admitted} each candidate with which the flows can still be computed, and rejects the others. */
    private static <T> void admit(
            List<T> candidates,
            List<T> admitted,
            Function<List<T>, SwitchIntent> intent,
            BiConsumer<T, RuntimeException> reject) {
        if (candidates.isEmpty()) {
            return;
        }
        List<T> trial = new ArrayList<>(admitted);
        trial.addAll(candidates);
        try {
            compute(intent.apply(trial));
        } catch (RuntimeException e) {
            int half = candidates.size() / 2;
            if (half == 0) {
                reject.accept(candidates.getFirst(), e);
            } else {
                admit(candidates.subList(0, half), admitted, intent, reject);
                admit(candidates.subList(half, candidates.size()), admitted, intent, reject);
            }
            return;
        }
        admitted.addAll(candidates);
    }

    private static void compute(SwitchIntent intent) {
        var _ = FlowDelta.between(new TreeMap<>(), Pipeline.flows(intent))
                .withGroups(new TreeMap<>(), SlotFunctions.groups(intent));
    }
}
