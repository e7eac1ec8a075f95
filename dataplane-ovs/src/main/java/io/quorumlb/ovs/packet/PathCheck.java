package io.quorumlb.ovs.packet;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.time.Duration;

/**
 * A SYN from a source address through the switch to a member's traffic port. The handshake is never completed.
 *
 * @param port the switch port of the member's segment
 * @param mac the node's MAC address on that port
 * @param nextHop the MAC address of the member, or of the router that leads to it
 * @param source one of the node's source addresses
 * @param timeout the time that the member has to respond
 */
public record PathCheck(
        int memberId,
        int port,
        MacAddress mac,
        MacAddress nextHop,
        IpAddress source,
        MemberKey target,
        Duration timeout) {
    /** The timeout for a nearby member. It ends before the next heartbeat, which starts the next check. */
    public static final Duration TIMEOUT_MIN = Duration.ofMillis(400);

    /** The end of a check. */
    public enum Outcome {
        /** The member has sent a SYN-ACK. */
        ACCEPTED,
        /** A reset or an ICMP error has arrived. */
        REJECTED,
        /** The SYN has left the switch, and nothing has arrived. */
        TIMED_OUT,
        /** The SYN did not leave the switch, or the response belongs to an earlier connection. */
        UNKNOWN
    }

    /**
     * The result of a check.
     *
     * @param mtu the largest IP packet that the member accepts by the MSS option of its SYN-ACK; 0 without one
     * @param roundTrip the time until the response; zero without one
     */
    public record Result(PathCheck check, Outcome outcome, int mtu, Duration roundTrip) {
        /** Creates the result of an immediate response, or of none. */
        public Result(PathCheck check, Outcome outcome, int mtu) {
            this(check, outcome, mtu, Duration.ZERO);
        }
    }

    /** Creates the check of a nearby member. */
    public PathCheck(int memberId, int port, MacAddress mac, MacAddress nextHop, IpAddress source, MemberKey target) {
        this(memberId, port, mac, nextHop, source, target, TIMEOUT_MIN);
    }

    /** Returns a result without an MTU. */
    public Result ended(Outcome outcome) {
        return new Result(this, outcome, 0);
    }
}
