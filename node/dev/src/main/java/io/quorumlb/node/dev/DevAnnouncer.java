package io.quorumlb.node.dev;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.announce.AnnounceResult;
import io.quorumlb.node.announce.Announcer;
import java.util.SortedSet;

/** A simulated routing daemon that accepts every call and announces nothing. */
final class DevAnnouncer implements Announcer {
    private boolean announced;

    @Override
    public AnnounceResult announce(SortedSet<IpAddress> vips) {
        announced = !vips.isEmpty();
        return renew();
    }

    @Override
    public AnnounceResult renew() {
        return new AnnounceResult(announced, "");
    }

    @Override
    public AnnounceResult restore() {
        return renew();
    }

    @Override
    public AnnounceResult withdraw() {
        announced = false;
        return renew();
    }
}
