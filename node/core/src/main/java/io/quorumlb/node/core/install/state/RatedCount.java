package io.quorumlb.node.core.install.state;

import io.quorumlb.ovs.pipeline.counter.PacketCount;

/**
 * A counter and its rate.
 *
 * @param total the count since the flows were installed, or since the process started if they are older
 * @param packetsPerSecond the rate over the last two dumps that are at least one second apart; 0 after a single dump
 * @param bytesPerSecond the byte rate over the same period
 */
public record RatedCount(PacketCount total, double packetsPerSecond, double bytesPerSecond) {
    public static final RatedCount ZERO = new RatedCount(PacketCount.ZERO, 0, 0);

    /** Returns the sum of both. */
    public RatedCount plus(RatedCount other) {
        return new RatedCount(
                total.plus(other.total),
                packetsPerSecond + other.packetsPerSecond,
                bytesPerSecond + other.bytesPerSecond);
    }
}
