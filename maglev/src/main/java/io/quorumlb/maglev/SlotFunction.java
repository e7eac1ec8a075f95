package io.quorumlb.maglev;

/** The hash that assigns slots to packets. The choice applies to the whole cluster. */
public enum SlotFunction {
    /** The flow table hash. Works everywhere, but needs a datapath flow for each connection. */
    MULTIPATH,
    /**
     * The datapath hash. The number of datapath flows depends on the slots in use, not on the number of connections.
     */
    DP_HASH,
    /** An nftables hash in the packet mark. Bounds the datapath flows of all listeners, on the kernel datapath only. */
    PACKET_MARK
}
