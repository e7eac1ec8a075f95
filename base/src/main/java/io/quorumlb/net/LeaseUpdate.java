package io.quorumlb.net;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A write to the lease gate. The switch sends the requests for a primary into a veth pair, from which the kernel forwards
 * them only under a <em>grant</em> whose <em>clock</em> is running.
 *
 * <p>The controller starts the clocks before it confirms who the primaries are, and writes their grants afterwards. However
 * long it pauses in between, a grant ends at most one lease after that confirmation began.
 */
public sealed interface LeaseUpdate {
    /** The veth end that is a port of the bridge. Requests without a lease return there, to be counted. */
    String SWITCH_PORT = "qlb-lease-tx";

    /** The other end. It belongs to no bridge, so a frame that nftables does not forward ends there. */
    String GATE = "qlb-lease-rx";

    /** The nftables table on that end, in the netdev family. */
    String TABLE = "quorumlb_lease";

    /** Identifies the renewal among those of all controllers of this host. */
    long nonce();

    /** Starts one clock for each length. It must be written only once, because that would restart expired clocks. */
    record Clocks(long nonce, SortedSet<Duration> lengths) implements LeaseUpdate {
        public Clocks {
            lengths = Collections.unmodifiableSortedSet(new TreeSet<>(lengths));
        }
    }

    /** Atomically replaces all grants. The nonce must be that of the latest clocks. */
    record Grants(long nonce, List<Grant> grants) implements LeaseUpdate {
        public Grants {
            grants = List.copyOf(grants);
        }
    }

    /**
     * The permission to forward one listener's requests to one member.
     *
     * @param tag the requests' {@linkplain Frontend#tag tag}
     * @param length selects the renewal's clock
     * @param port the interface of the bridge's port towards the member
     * @param source this node's MAC address there, which replaces the tag
     */
    record Grant(MacAddress tag, Duration length, String port, MacAddress source) {}
}
