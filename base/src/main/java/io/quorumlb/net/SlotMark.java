package io.quorumlb.net;

/**
 * The layout of the packet mark that nftables writes and the switch reads. It holds two hashes, so that the rule does
 * not depend on the listeners, and a listener that changes its hash fields can find both of its slots.
 */
public final class SlotMark {
    /** The seed of both hashes. A change would move every connection. */
    public static final int SEED = 0x5155;

    /** The lowest bits hash the source address. */
    public static final int SOURCE_BITS = 15;

    /** The next bit is set in every packet that passed the rule. */
    public static final int MARKER = 1 << SOURCE_BITS;

    /** The bits from this one upwards hash both addresses and both ports. */
    public static final int CONNECTION_SHIFT = 16;

    private SlotMark() {}

    /** Returns true if the rule wrote this mark. */
    public static boolean hasMarker(int mark) {
        return (mark & MARKER) != 0;
    }
}
