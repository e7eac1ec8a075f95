package io.quorumlb.ovs.sourcenat.port;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackDump;
import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.linux.conntrack.ConntrackRequest.Bits;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.ovs.pipeline.sourcenat.ShortZoneFlows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Verifies from a sample of entries that Linux applies a short zone's timeout. If the kernel rejects a timeout policy, Open
 * vSwitch only logs that, and the estimate of the used ports would be far too low. Times are in nanoseconds.
 */
final class ShortTimeoutCheck {
    private static final long PERIOD = TimeUnit.SECONDS.toNanos(10);
    private static final int SAMPLE_MIN = 100;

    private final ConntrackSockets sockets;
    private long nextAt;
    private Optional<String> problem = Optional.empty();

    ShortTimeoutCheck(ConntrackSockets sockets, long now) {
        this.sockets = sockets;
        nextAt = now;
    }

    /** Returns the problem that a recent sample has shown. Fewer entries than a sample crowd no ports. */
    Optional<String> problem(int zone, long now) throws LinuxException {
        if (now - nextAt >= 0) {
            nextAt = now + PERIOD;
            long timeout = ShortZoneFlows.TIMEOUT.toSeconds();
            List<ConntrackEntry> sample = sample(zone);
            // The few entries that have outlived a replaced policy have the default timeout.
            long late = sample.stream()
                    .filter(entry -> entry.secondsLeft() > timeout)
                    .count();
            problem = sample.size() < SAMPLE_MIN || 2 * late <= sample.size()
                    ? Optional.empty()
                    : Optional.of(
                            "conntrack zone %d keeps DNS and NTP flows for more than %d s; check that the kernel has the module nfnetlink_cttimeout"
                                    .formatted(zone, timeout));
        }
        return problem;
    }

    private List<ConntrackEntry> sample(int zone) throws LinuxException {
        List<ConntrackEntry> entries = new ArrayList<>();
        try (var dump = new ConntrackDump(sockets, zone, new Bits(KNOWN, KNOWN))) {
            while (!dump.isDone() && entries.size() < SAMPLE_MIN) {
                entries.addAll(dump.next());
            }
        }
        return entries;
    }
}
