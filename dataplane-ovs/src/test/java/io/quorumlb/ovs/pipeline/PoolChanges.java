package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.DualStackFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Changes to the pools of {@link DualStackFixture} while connections are open. */
public final class PoolChanges {
    private PoolChanges() {}

    /** Returns the site with another state of one of its pools. */
    static SwitchIntent site(SlotFunction function, ServedPool pool, UnaryOperator<ServedListener> listeners) {
        SwitchIntent site = DualStackFixture.intent();
        return new SwitchIntent(
                site.uplink(),
                site.nextHops(),
                site.segments(),
                site.listeners().stream().map(listeners).toList(),
                site.pools().stream()
                        .map(other -> other.id() == pool.id() ? pool : other)
                        .toList(),
                site.routers(),
                function,
                site.datapath());
    }

    static void install(OvsDatapath node, SwitchIntent intent) throws Exception {
        node.install(missing(node, intent));
        assertTrue(missing(node, intent).isEmpty());
    }

    private static FlowDelta missing(OvsDatapath node, SwitchIntent intent) throws Exception {
        SwitchSnapshot held = node.readBack();
        return FlowDelta.between(held.ownFlows(), Pipeline.flows(intent))
                .withGroups(held.groups(), SlotFunctions.groups(intent))
                .withMeters(held.meters(), ConnectionRateFlows.meters(intent));
    }

    /** Returns the site while the first member of each pool is drained. */
    public static SwitchIntent draining(SwitchIntent site, DatapathType datapath, boolean learning) {
        return new SwitchIntent(
                site.uplink(),
                site.nextHops(),
                site.segments(),
                site.listeners(),
                site.pools().stream().map(pool -> draining(pool, learning)).toList(),
                site.routers(),
                site.slotFunction(),
                datapath);
    }

    private static ServedPool draining(ServedPool pool, boolean learning) {
        ServedPool drained = drained(pool);
        return drained.with(new Handover(Optional.of(elders(drained, pool.table())), new TreeSet<>(), learning));
    }

    /** Returns the pool without its first member. */
    static ServedPool drained(ServedPool pool) {
        List<TableMember> members = new ArrayList<>(pool.table().definition().members());
        members.set(0, members.getFirst().withEffective(0));
        var definition = pool.table().definition();
        SlotTable table = SlotTable.build(
                PoolDefinition.of(definition.version(), definition.poolId(), definition.slots(), members));
        return TestIntents.pool(pool.id(), pool.generation() + 1, table.digest(), table, pool.members())
                .with(pool.forwarding());
    }

    /** Returns the pool with the table of another recipe and number of slots. */
    static ServedPool upgraded(ServedPool pool, HashAlgoVersion version, int slots) {
        SlotTable table = SlotTable.build(PoolDefinition.of(
                version, pool.id(), slots, pool.table().definition().members()));
        return TestIntents.pool(pool.id(), pool.generation() + 1, table.digest(), table, pool.members())
                .with(pool.forwarding());
    }

    /**
     * Returns who had the slots of a pool that have changed hands.
     *
     * @param earlier tables of the pool, oldest first, none with more slots than the present one
     */
    static SlotTable elders(ServedPool present, SlotTable... earlier) {
        int slots = present.table().slots();
        List<SlotTable> tables = new ArrayList<>();
        for (SlotTable table : earlier) {
            tables.add(table.spread(slots));
        }
        tables.add(present.table());
        SortedMap<Integer, Integer> elders = new TreeMap<>();
        for (int slot = 0; slot < slots; slot++) {
            for (int next = 1; next < tables.size(); next++) {
                int before = tables.get(next - 1).owner(slot);
                if (before != tables.get(next).owner(slot)) {
                    elders.putIfAbsent(slot, before);
                }
            }
        }
        return SlotTable.readBack(present.table().definition(), elders);
    }

    /** Returns the first member as the elder of its slots: those that the drain moves. */
    static SlotTable elders(ServedPool before) {
        int first = before.members().getFirst().id();
        SortedMap<Integer, Integer> elders = new TreeMap<>();
        for (int slot = 0; slot < before.table().slots(); slot++) {
            if (before.table().owner(slot) == first) {
                elders.put(slot, first);
            }
        }
        return SlotTable.readBack(before.table().definition(), elders);
    }
}
