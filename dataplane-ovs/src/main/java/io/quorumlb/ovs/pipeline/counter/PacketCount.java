package io.quorumlb.ovs.pipeline.counter;

/**
 * A packet and byte count.
 *
 * @param packets 0 or more
 * @param bytes 0 or more; with the Ethernet header, without the check sequence
 */
public record PacketCount(long packets, long bytes) {
    public static final PacketCount ZERO = new PacketCount(0, 0);

    /** Returns the sum of both counts. */
    public PacketCount plus(PacketCount other) {
        return new PacketCount(packets + other.packets, bytes + other.bytes);
    }

    /** Returns the difference, but at least zero: a dump does not read two flows at the same instant. */
    PacketCount minus(PacketCount part) {
        return new PacketCount(Math.max(0, packets - part.packets), Math.max(0, bytes - part.bytes));
    }

    /** Returns the increase since an earlier count, which must not be larger in either field. */
    public PacketCount since(PacketCount earlier) {
        return new PacketCount(packets - earlier.packets, bytes - earlier.bytes);
    }
}
