package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;

/**
 * The times at which this node sent its latest ARP and ND frames.
 *
 * @param arp newest first
 * @param nd newest first
 */
public record RecentFrames(List<MonotonicTime> arp, List<MonotonicTime> nd) {
    public static final RecentFrames NONE = new RecentFrames(List.of(), List.of());

    /** The number of times that are kept per address family. */
    public static final int KEPT = 8;

    public RecentFrames {
        arp = List.copyOf(arp);
        nd = List.copyOf(nd);
    }

    /** Returns the times of one address family, newest first. */
    public List<MonotonicTime> of(IpFamily family) {
        return family == IpFamily.IPV4 ? arp : nd;
    }

    /** Returns a copy with one more frame. */
    public RecentFrames after(IpFamily family, MonotonicTime now) {
        List<MonotonicTime> times = new ArrayList<>(of(family));
        times.addFirst(now);
        List<MonotonicTime> kept = times.subList(0, Math.min(KEPT, times.size()));
        return family == IpFamily.IPV4 ? new RecentFrames(kept, nd) : new RecentFrames(arp, kept);
    }
}
