package io.quorumlb.node.peer;

import io.quorumlb.proto.v1.ProposeResponse;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Backpressure between nodes. The response to a forwarded write reports whether the leader is short of CPU time, so
 * that a follower with CPU time to spare sheds load on its behalf. Thread-safe.
 */
public final class PeerLoad {
    private static final long REPORT_VALID_NANOS = Duration.ofSeconds(1).toNanos();

    private final BooleanSupplier starved;
    private final LongSupplier nanoTime;
    private volatile long leaderStarvedUntil;

    /**
     * Creates the state of one node.
     *
     * @param starved true while this node is short of CPU time; must not block
     */
    public PeerLoad(BooleanSupplier starved, LongSupplier nanoTime) {
        this.starved = starved;
        this.nanoTime = nanoTime;
        this.leaderStarvedUntil = nanoTime.getAsLong();
    }

    /** Returns true if the last response, at most a second ago, reported a shortage. */
    public boolean isLeaderStarved() {
        return nanoTime.getAsLong() - leaderStarvedUntil < 0;
    }

    /** Adds this node's load to its response. */
    ProposeResponse addTo(ProposeResponse response) {
        return starved.getAsBoolean() ? response.toBuilder().setCpuStarved(true).build() : response;
    }

    /** Records the load that a response reports. */
    void record(ProposeResponse response) {
        leaderStarvedUntil = nanoTime.getAsLong() + (response.getCpuStarved() ? REPORT_VALID_NANOS : 0);
    }
}
