package io.quorumlb.ovs.pipeline;

/**
 * A packet and byte count.
 *
 * @param packets 0 or more
 * @param bytes 0 or more; with the Ethernet header, without the check sequence
 */
public record Count(long packets, long bytes) {
    public static final Count ZERO = new Count(0, 0);

    /** Returns the sum of both counts. */
    public Count plus(Count other) {
        return new Count(packets + other.packets, bytes + other.bytes);
    }

    /** Returns the increase since an earlier count, which must not be larger in either field. */
    public Count since(Count earlier) {
        return new Count(packets - earlier.packets, bytes - earlier.bytes);
    }
}
