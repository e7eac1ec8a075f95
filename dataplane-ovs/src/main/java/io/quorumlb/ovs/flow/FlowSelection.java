package io.quorumlb.ovs.flow;

import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * The flows of some tables, and those with some cookies in any table.
 *
 * @param cookies the cookies' values under the mask
 * @param mask the cookie bits to compare
 */
public record FlowSelection(Set<Integer> tables, Set<Long> cookies, long mask) {
    public static final FlowSelection NOTHING =
            new FlowSelection(Collections.emptySortedSet(), Collections.emptySortedSet(), -1);

    /** Selects the flows whose cookies equal one of these under the mask. */
    public static FlowSelection ofCookies(Collection<Long> cookies, long mask) {
        Set<Long> masked = new HashSet<>();
        cookies.forEach(cookie -> masked.add(cookie & mask));
        return new FlowSelection(Collections.emptySortedSet(), masked, mask);
    }

    public boolean contains(InstalledFlow installed) {
        return contains(installed.flow().key().table(), installed.flow().cookie());
    }

    boolean contains(int table, long cookie) {
        return tables.contains(table) || (!cookies.isEmpty() && cookies.contains(cookie & mask));
    }

    /** Returns a test for the pools that the cookies can belong to. */
    public IntPredicate cookiePools() {
        var pools = new BitSet();
        cookies.forEach(cookie -> pools.set(PoolFlows.poolOf(cookie)));
        return pool -> pools.get(pool & PoolFlows.poolOf(mask));
    }
}
