package io.quorumlb.ovs.pipeline.layout;

/**
 * A part of the pipeline that owns tables. Its code is the package of the same name, in lower case and without
 * underscores. The owner decides when its tables are installed, and is the only one to use those that are not shared.
 */
public enum Feature {
    /** Packet classification and the responders. */
    INGRESS,
    /** Claims to owned VIPs. */
    CLAIM,
    /** Listener selection. */
    LISTENER,
    /** Connection rates and clients in segments. */
    ADMISSION,
    /** Allow and deny lists. */
    FILTER,
    /** Slot selection. */
    SLOT,
    /** The connection table. */
    TRACKING,
    /** Client affinity. */
    AFFINITY,
    /** Shared member ports. */
    SHARED_PORT,
    /** The {@code nat} mode. */
    NAT,
    /** The {@code source_nat} mode. */
    SOURCE_NAT,
    /** The {@code direct} mode. */
    DIRECT,
    /** The {@code tunnel} mode and overflow. */
    TUNNEL,
    /** Next hops and output. */
    EGRESS,
    /** IP fragments. */
    FRAGMENT,
    /** Rate limits for the packets that reach the controller. */
    LIMIT
}
