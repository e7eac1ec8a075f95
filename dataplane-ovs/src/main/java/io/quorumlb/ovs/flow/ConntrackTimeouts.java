package io.quorumlb.ovs.flow;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The minimum time for which conntrack must keep an entry of the connection table after its last update.
 *
 * @param tcp for an established TCP connection; zero if there are none
 * @param udp for a UDP flow; zero if there are none
 * @param closedTcp for a closed TCP connection, at most the 120 s that Linux keeps one; zero if it does not matter
 */
public record ConntrackTimeouts(Duration tcp, Duration udp, Duration closedTcp) {
    /** The requirement of a node without a connection table. */
    public static final ConntrackTimeouts NONE = new ConntrackTimeouts(Duration.ZERO, Duration.ZERO);

    // The defaults of the userspace datapath, in seconds (lib/conntrack-tp.c).
    private static final int TCP_ESTABLISHED = 86_400;
    private static final int TCP_CLOSED = 30;
    private static final int UDP_ONE_WAY = 60;
    private static final int UDP_TWO_WAY = 30;

    /** Creates a requirement for open connections only. */
    public ConntrackTimeouts(Duration tcp, Duration udp) {
        this(tcp, udp, Duration.ZERO);
    }

    /**
     * Returns the {@code CT_Timeout_Policy} that the userspace datapath needs, in seconds; empty if its defaults
     * suffice. No value is below its default.
     */
    public SortedMap<String, Integer> userspacePolicy() {
        SortedMap<String, Integer> policy = new TreeMap<>();
        if (tcp.toSeconds() > TCP_ESTABLISHED) {
            policy.put("tcp_established", Math.toIntExact(tcp.toSeconds()));
        }
        if (closedTcp.toSeconds() > TCP_CLOSED) {
            policy.put("tcp_close", Math.toIntExact(closedTcp.toSeconds()));
        }
        if (udp.toSeconds() > UDP_TWO_WAY) {
            for (String state : List.of("udp_first", "udp_single", "udp_multiple")) {
                policy.put(state, Math.max(UDP_ONE_WAY, Math.toIntExact(udp.toSeconds())));
            }
        }
        return Collections.unmodifiableSortedMap(policy);
    }
}
