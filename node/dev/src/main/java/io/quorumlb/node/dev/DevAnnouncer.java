package io.quorumlb.node.dev;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.announce.AnnounceResult;
import io.quorumlb.node.announce.Announcer;
import java.util.Set;
import java.util.SortedSet;

/** A simulated routing daemon that accepts every call. Only the simulated clients use its routes. */
final class DevAnnouncer implements Announcer {
    private volatile Set<IpAddress> announced = Set.of();

    boolean announces(IpAddress vip) {
        return announced.contains(vip);
    }

    @Override
    public AnnounceResult announce(SortedSet<IpAddress> vips, SortedSet<IpAddress> backups) {
        announced = Set.copyOf(vips);
        return renew();
    }

    @Override
    public AnnounceResult renew() {
        return new AnnounceResult(!announced.isEmpty(), "");
    }

    @Override
    public AnnounceResult restore() {
        return renew();
    }

    @Override
    public AnnounceResult withdraw() {
        announced = Set.of();
        return renew();
    }
}
