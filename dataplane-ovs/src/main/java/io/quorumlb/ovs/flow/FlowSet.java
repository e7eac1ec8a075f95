package io.quorumlb.ovs.flow;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of flows, partitioned by pool. An update shares the other pools with its predecessor, and a
 * comparison skips what is shared. Iterating over the map creates an object for each slot, so frequent work uses
 * {@link #pools} instead.
 */
public final class FlowSet extends AbstractMap<FlowKey, InstalledFlow> {
    public static final FlowSet EMPTY = new FlowSet(new PoolFlows[0], 0);

    private static final Comparator<PoolFlows> BY_ID = Comparator.comparingInt(PoolFlows::pool);

    /** In the order of their IDs; none is empty. */
    private final PoolFlows[] pools;

    private final int size;

    private FlowSet(PoolFlows[] pools, int size) {
        this.pools = pools;
        this.size = size;
    }

    /** Returns the set of these flows, which have distinct keys. */
    public static FlowSet of(Collection<InstalledFlow> flows) {
        return EMPTY.replace(FlowSelection.NOTHING, flows);
    }

    /**
     * Returns a set of desired flows, whose counters are zero.
     *
     * @param slots the slot flows, by pool ID
     */
    public static FlowSet of(List<Flow> others, SortedMap<Integer, SlotFlows> slots) {
        FlowSet set =
                of(others.stream().map(flow -> new InstalledFlow(flow, 0, 0)).toList());
        List<PoolFlows> complete = new ArrayList<>();
        slots.forEach((pool, ofPool) -> complete.add(new PoolFlows(
                pool, ofPool, set.pool(pool).prefixes(), set.pool(pool).others())));
        return set.with(complete);
    }

    /** Returns this set with other prefix flows, which belong to no pool. */
    public FlowSet with(PrefixFlows prefixes) {
        PoolFlows shared = pool(0);
        return with(List.of(new PoolFlows(0, shared.slots(), prefixes, shared.others())));
    }

    /** Returns the pools that have flows, in the order of their IDs. */
    public List<PoolFlows> pools() {
        return Collections.unmodifiableList(Arrays.asList(pools));
    }

    /** Returns a pool's flows, which may be none. */
    public PoolFlows pool(int id) {
        PoolFlows empty = PoolFlows.empty(id);
        int index = Arrays.binarySearch(pools, empty, BY_ID);
        return index < 0 ? empty : pools[index];
    }

    /** Returns the flows of the given pools. */
    public FlowSet only(SortedSet<Integer> ids) {
        return EMPTY.with(ids, this);
    }

    /** Returns the flows that have one of these keys, except slot flows. */
    public FlowSet withKeys(SortedSet<FlowKey> keys) {
        List<InstalledFlow> found = new ArrayList<>();
        for (PoolFlows pool : pools) {
            if (pool.others().size() < keys.size()) {
                pool.others().values().stream()
                        .filter(installed -> keys.contains(installed.flow().key()))
                        .forEach(found::add);
            } else {
                keys.stream().map(pool.others()::get).filter(Objects::nonNull).forEach(found::add);
            }
            if (pool.prefixes().size() > 0) {
                keys.forEach(
                        key -> pool.prefixes().find(key).ifPresent(flow -> found.add(new InstalledFlow(flow, 0, 0))));
            }
        }
        return of(found);
    }

    /** Returns this set with the flows of the given pools taken from another. */
    public FlowSet with(SortedSet<Integer> ids, FlowSet other) {
        return with(ids.stream().map(other::pool).toList());
    }

    private FlowSet with(List<PoolFlows> ascending) {
        var merged = new PoolFlows[pools.length + ascending.size()];
        int count = 0;
        int from = 0;
        int flows = size;
        for (PoolFlows pool : ascending) {
            int found = Arrays.binarySearch(pools, from, pools.length, pool, BY_ID);
            int end = found < 0 ? -found - 1 : found;
            System.arraycopy(pools, from, merged, count, end - from);
            count += end - from;
            from = found < 0 ? end : end + 1;
            flows += pool.size() - (found < 0 ? 0 : pools[found].size());
            if (pool.size() > 0) {
                merged[count++] = pool;
            }
        }
        System.arraycopy(pools, from, merged, count, pools.length - from);
        return new FlowSet(Arrays.copyOf(merged, count + pools.length - from), flows);
    }

    /** Returns this set with the selected flows replaced by a new dump of that selection. */
    public FlowSet replace(FlowSelection selection, Collection<InstalledFlow> dumped) {
        SortedMap<Integer, List<InstalledFlow>> byPool = new TreeMap<>();
        for (InstalledFlow installed : dumped) {
            byPool.computeIfAbsent(PoolFlows.poolOf(installed.flow().cookie()), _ -> new ArrayList<>())
                    .add(installed);
        }
        IntPredicate cookiePools = selection.cookiePools();
        for (PoolFlows pool : pools) {
            if (!selection.tables().isEmpty() || cookiePools.test(pool.pool())) {
                byPool.putIfAbsent(pool.pool(), List.of());
            }
        }
        List<PoolFlows> replaced = new ArrayList<>();
        byPool.forEach((id, flows) -> replaced.add(pool(id).replace(selection, cookiePools, flows)));
        return with(replaced);
    }

    /** Returns this set without some of its flows, and with a new dump of them. Neither may be in compact form. */
    public FlowSet replace(FlowSet requested, Collection<InstalledFlow> dumped) {
        List<PoolFlows> replaced = new ArrayList<>();
        requested.forEachPair(of(dumped), (old, now) -> {
            PoolFlows all = pool(old.pool());
            replaced.add(new PoolFlows(
                    all.pool(),
                    all.slots(),
                    all.prefixes(),
                    all.others().without(old.others()).with(now.others())));
        });
        return with(replaced);
    }

    /** Returns the IDs of the pools whose flows differ, ignoring counters. */
    public SortedSet<Integer> changedSince(FlowSet before) {
        return differing(before, PoolFlows::hasSameFlows);
    }

    /** Returns the IDs of the pools in which a flow other than a slot flow, or its counter, differs. */
    public SortedSet<Integer> countedSince(FlowSet before) {
        return differing(before, PoolFlows::hasSameCounters);
    }

    private SortedSet<Integer> differing(FlowSet other, BiPredicate<PoolFlows, PoolFlows> same) {
        SortedSet<Integer> ids = new TreeSet<>();
        forEachPair(other, (mine, theirs) -> {
            if (!same.test(mine, theirs)) {
                ids.add(mine.pool());
            }
        });
        return ids;
    }

    /** Visits each pool that has flows in either set. */
    void forEachPair(FlowSet other, BiConsumer<PoolFlows, PoolFlows> action) {
        int mine = 0;
        int theirs = 0;
        while (mine < pools.length || theirs < other.pools.length) {
            int id = Math.min(idAt(mine), other.idAt(theirs));
            action.accept(
                    idAt(mine) == id ? pools[mine++] : PoolFlows.empty(id),
                    other.idAt(theirs) == id ? other.pools[theirs++] : PoolFlows.empty(id));
        }
    }

    private int idAt(int index) {
        return index < pools.length ? pools[index].pool() : Integer.MAX_VALUE;
    }

    /** Returns the cookies of the flows that a delta adds, and of those in this set that it replaces or deletes. */
    public Set<Long> cookiesTouchedBy(FlowDelta delta) {
        Set<Long> cookies = new HashSet<>();
        List<FlowKey> keys = new ArrayList<>(delta.delete());
        for (Flow flow : delta.add()) {
            cookies.add(flow.cookie());
            keys.add(flow.key());
        }
        long[] positions = keys.stream()
                .mapToLong(SlotFlows::position)
                .filter(position -> position >= 0)
                .sorted()
                .toArray();
        keys.removeIf(key -> SlotFlows.position(key) >= 0);
        var tables = new BitSet();
        keys.forEach(key -> tables.set(key.table()));
        Set<FlowKey> otherKeys = new HashSet<>(keys);
        for (PoolFlows pool : pools) {
            pool.slots().collectCookies(positions, cookies);
            if (tables.get(PrefixFlows.TABLE) && pool.prefixes().size() > 0) {
                keys.forEach(key -> pool.prefixes().find(key).ifPresent(flow -> cookies.add(flow.cookie())));
            }
            pool.others().forEach((key, installed) -> {
                // A flow with a timeout can have the key of a slot.
                long position = SlotFlows.position(key);
                if (position >= 0
                        ? Arrays.binarySearch(positions, position) >= 0
                        : tables.get(key.table()) && otherKeys.contains(key)) {
                    cookies.add(installed.flow().cookie());
                }
            });
        }
        return cookies;
    }

    /** Returns all flows except those of slots and prefixes, pool by pool. */
    public List<InstalledFlow> withoutSlots() {
        List<InstalledFlow> flows = new ArrayList<>();
        for (PoolFlows pool : pools) {
            pool.others().forEach((_, installed) -> flows.add(installed));
        }
        return flows;
    }

    /** Returns the flows of one table except those of slots and prefixes, pool by pool. */
    public List<InstalledFlow> inTable(int table) {
        List<InstalledFlow> flows = new ArrayList<>();
        for (PoolFlows pool : pools) {
            flows.addAll(pool.others().inTable(table).values());
        }
        return flows;
    }

    /** Returns all flows in the order of their keys. */
    public FlowMap<InstalledFlow> sorted() {
        List<InstalledFlow> flows = withoutSlots();
        for (PoolFlows pool : pools) {
            pool.prefixes().flows().forEach(flow -> flows.add(new InstalledFlow(flow, 0, 0)));
            for (int index = 0; index < pool.slots().size(); index++) {
                flows.add(new InstalledFlow(pool.slots().flow(index), 0, 0));
            }
        }
        return FlowMap.of(flows, installed -> installed.flow().key());
    }

    /** Searches one pool after the other, the shared flows first. */
    @Override
    public @Nullable InstalledFlow get(@Nullable Object key) {
        if (key instanceof FlowKey flowKey) {
            for (PoolFlows pool : pools) {
                InstalledFlow found = pool.find(flowKey);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Set<Map.Entry<FlowKey, InstalledFlow>> entrySet() {
        return sorted().entrySet();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FlowSet set ? Arrays.equals(pools, set.pools) : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
