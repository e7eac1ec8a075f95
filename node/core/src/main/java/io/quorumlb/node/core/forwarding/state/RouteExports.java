package io.quorumlb.node.core.forwarding.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.BgpSession;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The routing daemon's state, as read from it.
 *
 * @param offered VIPs that have an active route in the daemon
 * @param exported those that it exports over at least one Established session: only these count as announced
 * @param lastResort true while the routes have the prepended AS path of a node that the watchdog has demoted
 * @param sessions its BGP sessions
 * @param demotable true if every offered route has a spare, which stays when the watchdog demotes it
 */
public record RouteExports(
        SortedSet<IpAddress> offered,
        SortedSet<IpAddress> exported,
        boolean lastResort,
        List<BgpSession> sessions,
        boolean demotable) {
    /** No routes and no sessions; also the result if the daemon cannot be read. */
    public static final RouteExports NONE = all(new TreeSet<>());

    public RouteExports {
        offered = Collections.unmodifiableSortedSet(new TreeSet<>(offered));
        exported = Collections.unmodifiableSortedSet(new TreeSet<>(exported));
        sessions = List.copyOf(sessions);
    }

    /** Returns the state of a daemon that exports all of these VIPs and lists no sessions. */
    public static RouteExports all(SortedSet<IpAddress> vips) {
        return new RouteExports(vips, vips, false, List.of(), false);
    }

    /** Returns the state without the routes of some addresses, which are no VIPs. */
    public RouteExports without(SortedSet<IpAddress> sources) {
        SortedSet<IpAddress> offeredVips = new TreeSet<>(offered);
        SortedSet<IpAddress> exportedVips = new TreeSet<>(exported);
        offeredVips.removeAll(sources);
        exportedVips.removeAll(sources);
        return new RouteExports(offeredVips, exportedVips, lastResort, sessions, demotable);
    }

    /** Returns true if at least one VIP is announced. */
    public boolean announced() {
        return !exported.isEmpty();
    }
}
