package io.quorumlb.node.core.install;

import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.SlotSets;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** Computes the digest of each slot set from the flows read back from the switch. */
final class InstalledDigests {
    private InstalledDigests() {}

    /** Returns the digests after the flows of only the given pools changed. */
    static SortedMap<Integer, Digest> changed(StepContext step, SwitchSnapshot snapshot, SortedSet<Integer> pools) {
        return pools.isEmpty() ? step.datapath.dump().installed() : of(step, ReadBack.flowsOf(snapshot, pools), pools);
    }

    /** Returns the known digests, with those of the given pools recomputed from the flows. */
    static SortedMap<Integer, Digest> of(StepContext step, FlowMap<Flow> flows, SortedSet<Integer> pools) {
        SortedMap<Integer, PoolDefinition> definitions = definitions(step);
        SortedMap<Integer, Digest> digests = new TreeMap<>(step.datapath.dump().installed());
        definitions.keySet().removeIf(set -> !pools.contains(SlotSets.poolOf(set)));
        digests.keySet().removeIf(set -> pools.contains(SlotSets.poolOf(set)));
        digests.putAll(digests(flows.values(), definitions));
        return digests;
    }

    /** Returns the digests of all slot flows in the switch, by slot set. */
    static SortedMap<Integer, Digest> of(StepContext step, SwitchSnapshot snapshot) {
        return digests(snapshot.flows(), definitions(step));
    }

    private static SortedMap<Integer, Digest> digests(
            Collection<Flow> flows, SortedMap<Integer, PoolDefinition> definitions) {
        SortedMap<Integer, Digest> digests = new TreeMap<>();
        ReadBack.slotTables(flows, definitions).forEach((set, table) -> digests.put(set, table.digest()));
        return digests;
    }

    /** Returns the expected table definitions, by slot set. */
    static SortedMap<Integer, PoolDefinition> definitions(StepContext step) {
        SortedMap<Integer, PoolDefinition> definitions = new TreeMap<>();
        for (Pool pool : step.log.cluster().model().pools().values()) {
            definitions.put(pool.id(), definition(step, pool));
            Optional.ofNullable(step.datapath.serving().get(pool.id()))
                    .flatMap(ServedPool::failOpen)
                    .ifPresent(table -> definitions.put(SlotSets.failOpen(pool.id()), table.definition()));
        }
        return definitions;
    }

    /** Returns the definition used to interpret the pool's flows: the served table's, otherwise the committed one. */
    private static PoolDefinition definition(StepContext step, Pool pool) {
        return Optional.ofNullable(step.datapath.serving().get(pool.id()))
                .map(served -> served.table().definition())
                .or(() -> committed(step, pool))
                .orElseGet(() -> new PoolDefinition(pool.algorithm(), pool.id(), pool.slots(), List.of()));
    }

    private static Optional<PoolDefinition> committed(StepContext step, Pool pool) {
        try {
            return step.log.cluster().generation(pool.id()).map(PoolGeneration::definition);
        } catch (RuntimeException _) {
            // Building the pool's table fails in the same way, and reports it.
            return Optional.empty();
        }
    }
}
