package io.quorumlb.node.core.report.state;

/**
 * The outcomes of a listener's recent handshakes.
 *
 * @param atOnce those that a member has accepted without a retry
 * @param retried those that a member has accepted after the client had repeated its SYN
 * @param failed those that no member has accepted
 */
public record HandshakeCounts(long atOnce, long retried, long failed) {
    public static final HandshakeCounts NONE = new HandshakeCounts(0, 0, 0);

    /** A service with more failures is not fully serving. */
    private static final int FAILED_PERCENT_MAX = 5;

    /** Among fewer handshakes, a single failure would exceed that share. */
    private static final int TOTAL_MIN = 100 / FAILED_PERCENT_MAX;

    /** A node's counters can miss a SYN-ACK when its flows change, but not this often. */
    private static final int FAILED_MIN = 3;

    public HandshakeCounts plus(HandshakeCounts other) {
        return new HandshakeCounts(atOnce + other.atOnce, retried + other.retried, failed + other.failed);
    }

    public long succeeded() {
        return atOnce + retried;
    }

    public long total() {
        return succeeded() + failed;
    }

    /** Returns true if the shares say nothing about the service. */
    public boolean areTooFew() {
        return total() < TOTAL_MIN && failed < FAILED_MIN;
    }

    /** Returns true if more than 5 % have failed. */
    public boolean areFailing() {
        return !areTooFew() && failed * 100 > total() * FAILED_PERCENT_MAX;
    }

    /** Returns true if the counts have about the same sum, the same shares in whole percent and the same verdicts. */
    public boolean resemble(HandshakeCounts other) {
        return total() * 2 >= other.total()
                && other.total() * 2 >= total()
                && areTooFew() == other.areTooFew()
                && areFailing() == other.areFailing()
                && percent(retried) == other.percent(other.retried)
                && percent(failed) == other.percent(other.failed);
    }

    private long percent(long part) {
        return Math.ceilDiv(part * 100, Math.max(1, total()));
    }
}
