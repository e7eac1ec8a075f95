package io.quorumlb.node.core.forwarding.state;

import io.quorumlb.net.IpAddress;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The part of a node's routes that a routed segment causes.
 *
 * @param sources the gateway and source addresses to announce
 * @param backups those of them that another node owns
 * @param demoted true if the VIPs are backup routes too
 */
public record SegmentRoutes(SortedSet<IpAddress> sources, SortedSet<IpAddress> backups, boolean demoted) {
    /** The routes of a node without a routed segment. */
    public static final SegmentRoutes NONE = new SegmentRoutes(new TreeSet<>(), new TreeSet<>(), false);

    public SegmentRoutes {
        sources = Collections.unmodifiableSortedSet(new TreeSet<>(sources));
        backups = Collections.unmodifiableSortedSet(new TreeSet<>(backups));
    }

    /** Returns the routes of a node that must attract no replies. */
    public SegmentRoutes withoutSources() {
        return new SegmentRoutes(NONE.sources, NONE.backups, demoted);
    }
}
