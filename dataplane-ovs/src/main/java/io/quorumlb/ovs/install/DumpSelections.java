package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowSelection;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.PoolFlows;
import io.quorumlb.ovs.flow.PrefixFlows;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.openflow.FlowFilter;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Chooses the requests of a partial flow dump. Open vSwitch indexes flows by table and by exact cookie; a request with a
 * cookie mask makes it scan all flows.
 */
final class DumpSelections {
    private static final long EXACT = -1;
    private static final int REQUESTS_MAX = 4096;

    private static final int SINGLE_FLOWS_MAX = 1024;

    // Rough costs, in units of scanning one flow.
    private static final int REQUEST_COST = 150;
    private static final int DUMPED_FLOW_COST = 50;

    private DumpSelections() {}

    /**
     * Returns true if a change is best read back flow by flow. The flows of a member with all its listeners share a
     * cookie, so a dump by cookie would list those of every VIP.
     */
    static boolean suitsSingleFlows(FlowDelta change) {
        return change.add().size() + change.delete().size() <= SINGLE_FLOWS_MAX
                && Stream.concat(change.add().stream().map(Flow::key), change.delete().stream())
                        .noneMatch(key -> SlotFlows.setOf(key).isPresent() || key.table() == PrefixFlows.TABLE);
    }

    /** Returns the request for one flow. It also lists the more specific flows with the same cookie. */
    static FlowFilter filter(Flow flow) {
        return new FlowFilter(
                flow.key().table(), flow.cookie(), EXACT, flow.key().match());
    }

    /** Returns the cheapest selection that includes these cookies: by cookie, by pool or by block of pools. */
    static FlowSelection covering(Set<Long> cookies, FlowSet known) {
        long exactCost = (long) cookies.size() * (REQUEST_COST + DUMPED_FLOW_COST);
        boolean few = cookies.size() <= REQUESTS_MAX;
        if (few && exactCost <= known.size()) {
            return FlowSelection.ofCookies(cookies, EXACT);
        }
        FlowSelection scan = scanning(cookies, known);
        return few && exactCost <= cost(scan, cookies.size(), known) ? FlowSelection.ofCookies(cookies, EXACT) : scan;
    }

    /** Returns the cheapest selection that includes all flows of these pools. */
    static FlowSelection ofPools(SortedSet<Integer> pools, FlowSet known) {
        return scanning(pools.stream().map(Cookie::ofPool).toList(), known);
    }

    private static FlowSelection scanning(Collection<Long> cookies, FlowSet known) {
        FlowSelection pools = FlowSelection.ofCookies(cookies, Cookie.POOL_MASK);
        FlowSelection blocks = FlowSelection.ofCookies(pools.cookies(), Cookie.BLOCK_MASK);
        return pools.cookies().size() <= REQUESTS_MAX
                        && cost(pools, cookies.size(), known) <= cost(blocks, cookies.size(), known)
                ? pools
                : blocks;
    }

    private static long cost(FlowSelection scan, int written, FlowSet known) {
        IntPredicate selected = scan.cookiePools();
        long dumped = known.pools().stream()
                .filter(pool -> selected.test(pool.pool()))
                .mapToLong(PoolFlows::size)
                .sum();
        return (long) scan.cookies().size() * (REQUEST_COST + known.size() + written)
                + Math.max(dumped, written) * DUMPED_FLOW_COST;
    }

    /** Returns the requests for a selection. */
    static List<FlowFilter> filters(FlowSelection selection) {
        List<FlowFilter> filters = new ArrayList<>();
        selection.tables().forEach(table -> filters.add(new FlowFilter(table, 0, 0)));
        selection.cookies().forEach(cookie -> filters.add(new FlowFilter(cookie, selection.mask())));
        return filters;
    }
}
