package io.quorumlb.ovs.flow;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The minimum time for which conntrack must keep an entry of the connection table or of source NAT after its last update.
 *
 * @param tcp for an open or half-closed TCP connection; zero if there are none
 * @param udp for a UDP flow; zero if there are none
 * @param closedTcp for a closed TCP connection, at most the 120 s that Linux keeps one; zero if it does not matter
 */
public record ConntrackTimeouts(Duration tcp, Duration udp, Duration closedTcp) {
    /** The requirement of a node without a connection table. */
    public static final ConntrackTimeouts NONE = new ConntrackTimeouts(Duration.ZERO, Duration.ZERO);

    /**
     * A member in TIME_WAIT can still reply on a shared port, and may ignore a SYN from the same source port. That state
     * lasts 60 s on Linux, and its timer may fire some seconds late.
     */
    public static final Duration MEMBER_TIME_WAIT = Duration.ofSeconds(65);

    // The defaults of the userspace datapath, in seconds (lib/conntrack-tp.c).
    private static final int TCP_ESTABLISHED = 86_400;
    private static final int TCP_HALF_CLOSED = 900;
    private static final int TCP_LAST_ACK = 45;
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
        raise(policy, "tcp_established", TCP_ESTABLISHED, tcp);
        // The keys do not mean what they mean in Linux. This one applies once one side has sent a FIN.
        raise(policy, "tcp_fin_wait", TCP_HALF_CLOSED, tcp);
        // Both sides have sent a FIN, and at most one is acknowledged.
        raise(policy, "tcp_time_wait", TCP_LAST_ACK, closedTcp);
        // Both are acknowledged, or either side has sent a reset.
        raise(policy, "tcp_close", TCP_CLOSED, closedTcp);
        if (udp.toSeconds() > UDP_TWO_WAY) {
            for (String state : List.of("udp_first", "udp_single", "udp_multiple")) {
                policy.put(state, Math.max(UDP_ONE_WAY, Math.toIntExact(udp.toSeconds())));
            }
        }
        return Collections.unmodifiableSortedMap(policy);
    }

    private static void raise(SortedMap<String, Integer> policy, String key, int defaultSeconds, Duration required) {
        if (required.toSeconds() > defaultSeconds) {
            policy.put(key, Math.toIntExact(required.toSeconds()));
        }
    }
}
