package io.quorumlb.node.announce;

import io.quorumlb.net.IpAddress;
import java.util.SortedSet;

/** The announcer of a node without a routing daemon. It never has a route. */
public final class NoAnnouncer implements Announcer {
    private static final AnnounceResult NO_ROUTES = new AnnounceResult(false, "");

    @Override
    public AnnounceResult announce(SortedSet<IpAddress> vips, SortedSet<IpAddress> backups) {
        return vips.isEmpty() ? NO_ROUTES : new AnnounceResult(false, "node.yaml has no 'announce' section");
    }

    @Override
    public AnnounceResult renew() {
        return NO_ROUTES;
    }

    @Override
    public AnnounceResult restore() {
        return NO_ROUTES;
    }

    @Override
    public AnnounceResult withdraw() {
        return NO_ROUTES;
    }
}
