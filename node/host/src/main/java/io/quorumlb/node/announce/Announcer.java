package io.quorumlb.node.announce;

import io.quorumlb.net.IpAddress;
import java.util.SortedSet;

/**
 * The interface to the routing daemon that announces VIPs.
 *
 * <p>All calls are idempotent, block for a bounded time and never throw. They are made one at a time, in the order in
 * which they were decided.
 */
public interface Announcer {
    /**
     * Announces exactly these VIPs and renews the route lease. The watchdog withdraws them when the lease expires.
     *
     * @param vips the addresses, each announced as a host route; an empty set is the same as {@link #withdraw()}
     */
    AnnounceResult announce(SortedSet<IpAddress> vips);

    /** Renews the lease of the current routes without changing them. */
    AnnounceResult renew();

    /** Like {@link #renew()}, but first re-announces routes that the watchdog withdrew because the lease expired. */
    AnnounceResult restore();

    /** Withdraws all routes. They stay withdrawn when the daemon reloads its configuration or restarts. */
    AnnounceResult withdraw();
}
