package io.quorumlb.ovs.pipeline.match;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Splits a port range into the fewest aligned power-of-two blocks, so that flows can match it with masks. The blocks do
 * not overlap, and a range needs at most 30.
 */
public final class PortBlocks {
    private static final int PORT_MAX = 0xffff;

    /**
     * A port and mask.
     *
     * @param port the first port of the block, 0..65535
     * @param mask leading ones, then zeros: 0xffff is one port
     */
    public record Block(int port, int mask) {}

    private PortBlocks() {}

    /**
     * Returns the blocks in ascending order.
     *
     * @param first lowest port, 0..65535
     * @param last highest port, first..65535
     */
    public static List<Block> of(int first, int last) {
        if (first < 0 || last < first || last > PORT_MAX) {
            throw new IllegalArgumentException(
                    "ports %d-%d must be an ascending range within 0..%d".formatted(first, last, PORT_MAX));
        }
        List<Block> blocks = new ArrayList<>();
        int next = first;
        while (next <= last) {
            int aligned = next == 0 ? PORT_MAX + 1 : Integer.lowestOneBit(next);
            int size = Math.min(aligned, Integer.highestOneBit(last - next + 1));
            blocks.add(new Block(next, PORT_MAX + 1 - size));
            next += size;
        }
        return Collections.unmodifiableList(blocks);
    }
}
