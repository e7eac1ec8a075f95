package io.quorumlb.simulation;

import io.quorumlb.net.IpAddress;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/** The router's filter for the pings that it routes back into their network. */
final class SimPingFilter {
    private static final int LOSS_PERCENT = 30;

    /** A limit is a token bucket that counts requests, unless its name says otherwise. */
    enum Policy {
        PASS,
        DROP,
        /** Loses packets at random in both directions. */
        LOSS,
        /** Replaces the source address with the router's. */
        HAIRPIN_NAT,
        GLOBAL_LIMIT(500, 1),
        SOURCE_LIMIT(500, 5),
        DESTINATION_LIMIT(500, 1),
        SLOW_DESTINATION_LIMIT(2000, 5),
        LIMIT_WITH_REPLIES(100, 5);

        private final long periodNanos;
        private final int burst;

        Policy() {
            this(0, 0);
        }

        Policy(int periodMillis, int burst) {
            this.periodNanos = Duration.ofMillis(periodMillis).toNanos();
            this.burst = burst;
        }
    }

    Policy policy = Policy.PASS;

    private final World world;
    private final SeededRandom dice = new SeededRandom(1);

    /** The time at which each bucket is full again. */
    private final SortedMap<String, Long> fullAt = new TreeMap<>();

    SimPingFilter(World world) {
        this.world = world;
    }

    boolean passesRequest(IpAddress source, IpAddress destination) {
        return switch (policy) {
            case PASS, HAIRPIN_NAT -> true;
            case DROP -> false;
            case LOSS -> !dice.percent(LOSS_PERCENT);
            case GLOBAL_LIMIT, LIMIT_WITH_REPLIES -> takeToken("");
            case SOURCE_LIMIT -> takeToken(source.toString());
            case DESTINATION_LIMIT, SLOW_DESTINATION_LIMIT -> takeToken(destination.toString());
        };
    }

    boolean passesReply(IpAddress source, IpAddress destination) {
        return (policy != Policy.LOSS && policy != Policy.LIMIT_WITH_REPLIES) || passesRequest(source, destination);
    }

    /** Returns the source address that the target sees. */
    IpAddress translate(IpAddress source) {
        return policy == Policy.HAIRPIN_NAT ? world.topology.router() : source;
    }

    private boolean takeToken(String bucket) {
        long full = Math.max(world.now(), fullAt.getOrDefault(bucket, Long.MIN_VALUE));
        if (full - world.now() > policy.periodNanos * (policy.burst - 1)) {
            return false;
        }
        fullAt.put(bucket, full + policy.periodNanos);
        return true;
    }
}
