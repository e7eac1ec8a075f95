package io.quorumlb.consensus.monitor;

/** The destination address of a probe. */
public enum ProbeAddress {
    /** The VIPs in a pool with direct server return, the member's address in all others. */
    DEFAULT,
    /** The VIPs of the pool's listeners, at the member's MAC address. */
    VIP,
    /** The member's own address. */
    MEMBER
}
