package io.quorumlb.ovs.install;

import io.quorumlb.ovs.openflow.FlowFilter;
import io.quorumlb.ovs.pipeline.Cookie;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** Builds the cookie filters that dump the flows of selected pools. */
final class PoolCookieFilters {
    private PoolCookieFilters() {}

    /**
     * Returns filters for these pools' flows. Each filter makes the switch scan all flows, so a complete block of pool
     * IDs becomes one filter.
     */
    static List<FlowFilter> of(SortedSet<Integer> pools) {
        var filters = new ArrayList<FlowFilter>();
        for (int pool : pools) {
            int first = pool - pool % Cookie.POOL_BLOCK;
            boolean wholeBlock = pools.subSet(first, first + Cookie.POOL_BLOCK).size() == Cookie.POOL_BLOCK;
            if (!wholeBlock) {
                filters.add(new FlowFilter(Cookie.ofPool(pool), Cookie.POOL_MASK));
            } else if (pool == first) {
                filters.add(new FlowFilter(Cookie.ofPool(first), Cookie.BLOCK_MASK));
            }
        }
        return filters;
    }
}
