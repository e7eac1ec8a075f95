package io.quorumlb.net;

/**
 * The destination MAC address of a connection's first packet while the switch passes it through a veth pair, on which
 * nftables applies the client's rate limit. Bit 0 is the lowest bit of the last byte. Bit 40 stays clear, so that the
 * host's network stack ignores the frame as unicast to another host.
 */
public final class ClientRateTag {
    /** The veth end to which the switch sends the packet. The nftables table is on its egress hook. */
    public static final String SEND_PORT = "qlb-rate-tx";

    /** The veth end on which the packet returns. */
    public static final String RETURN_PORT = "qlb-rate-rx";

    /** The lowest bits hold the limit in connections per second. nftables clears them if the client exceeds it. */
    public static final int RATE_BITS = 16;

    public static final int RATE_MAX = (1 << RATE_BITS) - 1;

    /** The offset of the listener's ID. */
    public static final int LISTENER_OFFSET = 16;

    public static final int LISTENER_BITS = 16;

    /** The offset of the index of the port on which the packet arrived. */
    public static final int PORT_OFFSET = 32;

    public static final int PORT_BITS = 8;

    /** Set if the packet arrived in a segment and its VIP is elsewhere. */
    public static final int FROM_SEGMENT_BIT = 42;

    /** Set if the packet is overflow from another cluster. */
    public static final int OVERFLOW_BIT = 43;

    /** Set if the IPv6 client is in the prefix of its segment. Its whole address then identifies it, not its /64. */
    public static final int ON_LINK_BIT = 44;

    private ClientRateTag() {}

    /** Returns a listener's tag, without a port and flags. */
    public static long of(int listenerId, int rate) {
        return (long) listenerId << LISTENER_OFFSET | rate;
    }
}
