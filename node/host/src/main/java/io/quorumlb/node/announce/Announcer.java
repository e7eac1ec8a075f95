package io.quorumlb.node.announce;

import io.quorumlb.net.IpAddress;
import java.util.Collections;
import java.util.SortedSet;

/**
 * The interface to the routing daemon that announces VIPs.
 *
 * <p>All calls are idempotent, block for a bounded time and never throw. They are made one at a time, in the order in
 * which they were decided.
 */
public interface Announcer {
    /**
     * Announces exactly these addresses and renews the route lease. The watchdog demotes them when the lease expires.
     *
     * @param addresses each is announced as a host route; an empty set is the same as {@link #withdraw()}
     * @param backups those that get a longer AS path than any other route, even a demoted one
     */
    AnnounceResult announce(SortedSet<IpAddress> addresses, SortedSet<IpAddress> backups);

    /** Announces addresses without backups. */
    default AnnounceResult announce(SortedSet<IpAddress> addresses) {
        return announce(addresses, Collections.emptySortedSet());
    }

    /** Renews the lease of the current routes without changing them. */
    AnnounceResult renew();

    /** Like {@link #renew()}, but first re-announces routes that the watchdog withdrew because the lease expired. */
    AnnounceResult restore();

    /** Withdraws all routes. They stay withdrawn when the daemon reloads its configuration or restarts. */
    AnnounceResult withdraw();
}
