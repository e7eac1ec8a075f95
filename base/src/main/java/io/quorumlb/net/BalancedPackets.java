package io.quorumlb.net;

/** Identifies the packets that a switch sends to a direct member on a node. They still have the VIP as their destination. */
public final class BalancedPackets {
    /**
     * The TTL or hop limit that marks such a packet, together with a node's source MAC address. It is far below that of a
     * host's own packets, and leaves some hops for a server in a container. All releases must use the same value.
     */
    public static final int TTL = 8;

    private BalancedPackets() {}
}
