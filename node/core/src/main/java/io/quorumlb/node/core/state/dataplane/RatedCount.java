package io.quorumlb.node.core.state.dataplane;

import io.quorumlb.ovs.pipeline.Count;

/**
 * A count and how fast it grows.
 *
 * @param total since the rows of the switch were made, or since the start of the process if they are older
 * @param packetsPerSecond over the last two readings that lie a second or more apart; 0 while there is one only
 * @param bytesPerSecond likewise
 */
public record RatedCount(Count total, double packetsPerSecond, double bytesPerSecond) {
    /** Nothing. */
    public static final RatedCount ZERO = new RatedCount(Count.ZERO, 0, 0);

    /** Returns both together. */
    public RatedCount plus(RatedCount other) {
        return new RatedCount(
                total.plus(other.total),
                packetsPerSecond + other.packetsPerSecond,
                bytesPerSecond + other.bytesPerSecond);
    }
}
