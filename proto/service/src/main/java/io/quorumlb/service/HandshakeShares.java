package io.quorumlb.service;

import io.quorumlb.proto.v1.HandshakeStats;

/**
 * The shares of a service's handshakes as percentages. All are empty without enough handshakes.
 *
 * @param atOnce for example {@code 75%}
 */
public record HandshakeShares(String atOnce, String retried, String failed) {
    /** Computes the shares. */
    public static HandshakeShares of(HandshakeStats stats) {
        long total = stats.getAtOnce() + stats.getRetried() + stats.getFailed();
        return stats.getTooFew() || total == 0
                ? new HandshakeShares("", "", "")
                : new HandshakeShares(
                        share(stats.getAtOnce(), total),
                        share(stats.getRetried(), total),
                        share(stats.getFailed(), total));
    }

    /** Only all handshakes are 100 %, and only none is 0 %. */
    private static String share(long part, long total) {
        long percent = Math.round(100.0 * part / total);
        return (part == 0 || part == total ? percent : Math.clamp(percent, 1, 99)) + "%";
    }

    /** Returns true if there were enough handshakes for shares. */
    public boolean isKnown() {
        return !atOnce.isEmpty();
    }

    /** Returns the three shares as a phrase. */
    public String summary() {
        return isKnown()
                ? "%s at once, %s after a retry, %s failed".formatted(atOnce, retried, failed)
                : "too few to judge; the state follows from the checks";
    }

    /** Returns a note with the shares; empty unless some handshake has not succeeded at once. */
    public String note() {
        return isKnown() && !atOnce.equals("100%") ? "handshakes: " + summary() : "";
    }
}
