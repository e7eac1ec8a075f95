package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.slot.GenerationMarker;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** Computes the digest of each slot set from the flows read back from the switch. */
final class InstalledDigests {
    private InstalledDigests() {}

    /** Returns the digests after the flows of only the given pools changed. */
    static IdMap<Digest> changed(StepContext step, SwitchSnapshot snapshot, SortedSet<Integer> pools) {
        IdMap<Digest> digests = step.datapath().dump().installed();
        for (int pool : pools) {
            digests = digests.without(pool).without(SlotSets.failOpen(pool));
        }
        return with(digests, snapshot.own().only(pools), definitions(step, snapshot, pools));
    }

    /** Returns the digests of all slot flows in the switch, by slot set. */
    static IdMap<Digest> of(StepContext step, SwitchSnapshot snapshot) {
        return with(
                IdMap.empty(),
                snapshot.own(),
                definitions(step, snapshot, step.log().cluster().model().pools().keySet()));
    }

    /** Adds and removes digests, so that each slot set of these pools has one. */
    static IdMap<Digest> withCurrentSets(StepContext step, SwitchSnapshot snapshot, SortedSet<Integer> pools) {
        IdMap<Digest> known = step.datapath().dump().installed();
        Set<Integer> sets = definitions(step, snapshot, pools).keySet();
        SortedSet<Integer> differing = new TreeSet<>(pools);
        differing.removeIf(pool -> IntStream.of(pool, SlotSets.failOpen(pool))
                .allMatch(set -> known.containsKey(set) == sets.contains(set)));
        return changed(step, snapshot, differing);
    }

    private static IdMap<Digest> with(
            IdMap<Digest> others, FlowSet flows, SortedMap<Integer, PoolDefinition> definitions) {
        IdMap<Digest> digests = others;
        for (var table : ReadBack.slotTables(flows, definitions).entrySet()) {
            digests = digests.with(table.getKey(), table.getValue().digest());
        }
        return digests;
    }

    /** Returns the expected table definitions, by slot set. */
    private static SortedMap<Integer, PoolDefinition> definitions(
            StepContext step, SwitchSnapshot snapshot, Set<Integer> pools) {
        SortedMap<Integer, PoolDefinition> definitions = new TreeMap<>();
        for (int id : pools) {
            Pool pool = step.log().cluster().model().pools().get(id);
            if (pool == null) {
                continue;
            }
            definitions.put(pool.id(), definition(step, snapshot, pool));
            Optional.ofNullable(step.datapath().serving().get(pool.id()))
                    .flatMap(ServedPool::failOpen)
                    .ifPresent(table -> definitions.put(SlotSets.failOpen(pool.id()), table.definition()));
        }
        return definitions;
    }

    /**
     * Returns the definition used to interpret the pool's flows. Until a change is installed, the switch has an earlier
     * generation, whose slot count, algorithm and members may differ. Its marker only selects the definition; the digest
     * still comes from the slot flows.
     */
    private static PoolDefinition definition(StepContext step, SwitchSnapshot snapshot, Pool pool) {
        ClusterState cluster = step.log().cluster();
        LongPredicate marked = generation -> GenerationMarker.isInstalled(snapshot.own(), pool.id(), generation);
        Optional<ServedPool> served =
                Optional.ofNullable(step.datapath().serving().get(pool.id()));
        Optional<PoolGeneration> other =
                served.filter(it -> marked.test(it.generation())).isPresent()
                        ? Optional.empty()
                        : cluster.history().getOrDefault(pool.id(), List.of()).reversed().stream()
                                .filter(generation -> marked.test(generation.number()))
                                .findFirst();
        return other.flatMap(InstalledDigests::definition)
                .or(() -> served.map(it -> it.table().definition()))
                .or(() -> cluster.generation(pool.id()).flatMap(InstalledDigests::definition))
                .orElseGet(() -> new PoolDefinition(pool.algorithm(), pool.id(), pool.slots(), List.of()));
    }

    private static Optional<PoolDefinition> definition(PoolGeneration generation) {
        try {
            return Optional.of(generation.definition());
        } catch (RuntimeException _) {
            // Building the pool's table fails in the same way, and reports it.
            return Optional.empty();
        }
    }
}
