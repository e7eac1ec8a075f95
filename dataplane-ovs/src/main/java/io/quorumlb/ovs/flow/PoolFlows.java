package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The flows whose cookies name one pool.
 *
 * @param pool the pool ID; 0 for the flows that all pools share
 * @param others all flows except those of slots and prefixes
 */
public record PoolFlows(int pool, SlotFlows slots, PrefixFlows prefixes, FlowMap<InstalledFlow> others) {
    /** The position of the pool ID's 16 bits in a cookie. */
    public static final int COOKIE_SHIFT = 24;

    static PoolFlows empty(int pool) {
        return new PoolFlows(pool, SlotFlows.NONE, PrefixFlows.NONE, FlowMap.empty());
    }

    /** Returns the pool ID in a cookie. */
    public static int poolOf(long cookie) {
        return (int) (cookie >>> COOKIE_SHIFT) & 0xffff;
    }

    public int size() {
        return slots.size() + prefixes.size() + others.size();
    }

    /** Returns the flow with a key, or null. Slot and prefix flows have no counters. */
    public @Nullable InstalledFlow find(FlowKey key) {
        int index = slots.indexOf(key);
        InstalledFlow found = index < 0 ? others.get(key) : new InstalledFlow(slots.flow(index), 0, 0);
        return found != null
                ? found
                : prefixes.find(key).map(flow -> new InstalledFlow(flow, 0, 0)).orElse(null);
    }

    /** Returns true if both have the same flows, ignoring counters. */
    boolean hasSameFlows(PoolFlows other) {
        return slots.equals(other.slots)
                && prefixes.equals(other.prefixes)
                && others.matches(other.others, (one, two) -> one.flow().equals(two.flow()));
    }

    /** Returns true if both have the same flows apart from the slots, with the same counters. */
    boolean hasSameCounters(PoolFlows other) {
        return others.matches(
                other.others,
                (one, two) -> one.packets() == two.packets()
                        && one.bytes() == two.bytes()
                        && one.flow().equals(two.flow()));
    }

    /** Replaces the selected flows. Unchanged parts keep their identity, which makes later comparisons cheap. */
    PoolFlows replace(FlowSelection selection, IntPredicate cookiePools, List<InstalledFlow> flows) {
        List<Flow> newSlots = new ArrayList<>();
        List<Flow> newPrefixes = new ArrayList<>();
        List<InstalledFlow> newOthers = new ArrayList<>();
        for (InstalledFlow installed : flows) {
            if (SlotFlows.accepts(installed.flow())) {
                newSlots.add(installed.flow());
            } else if (PrefixFlows.accepts(installed.flow())) {
                newPrefixes.add(installed.flow());
            } else {
                newOthers.add(installed);
            }
        }
        boolean keepsSlots = newSlots.isEmpty()
                && !cookiePools.test(pool)
                && !selection.tables().contains(SlotFlows.TABLE);
        FlowMap<InstalledFlow> kept = others.filtered(installed -> !selection.contains(installed));
        var next = new PoolFlows(
                pool,
                keepsSlots ? slots : slots.replace(selection, newSlots),
                prefixes.replace(selection, newPrefixes),
                newOthers.isEmpty()
                        ? kept
                        : kept.with(FlowMap.of(
                                newOthers, installed -> installed.flow().key())));
        return hasSameCounters(next) ? new PoolFlows(pool, next.slots, next.prefixes, others) : next;
    }
}
