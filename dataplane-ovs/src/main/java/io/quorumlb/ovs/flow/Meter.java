package io.quorumlb.ovs.flow;

/**
 * An OpenFlow meter: a packet rate limit that flows can share. Excess packets are dropped.
 *
 * @param id meter ID, 1..2^31-1
 * @param rate packets per second, at least 1
 * @param burst burst size in packets, at least 1
 */
public record Meter(int id, int rate, int burst) {
    /** Checks the ranges. */
    public Meter {
        if (id < 1) {
            throw new IllegalArgumentException("meter: id must be at least 1, got " + id);
        }
        if (rate < 1 || burst < 1) {
            throw new IllegalArgumentException(
                    "meter: rate and burst must be at least 1, got %d and %d".formatted(rate, burst));
        }
    }
}
