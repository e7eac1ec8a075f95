package io.quorumlb.node.core.report.state;

/**
 * A node's report on the handshakes of one listener's clients.
 *
 * @param accepting true if the latest handshakes have succeeded, whatever happened before
 */
public record HandshakeReport(HandshakeCounts counts, boolean accepting) {
    public static final HandshakeReport NONE = new HandshakeReport(HandshakeCounts.NONE, false);

    /** Adds another node's report. */
    public HandshakeReport plus(HandshakeReport other) {
        return new HandshakeReport(counts.plus(other.counts), accepting || other.accepting);
    }

    /** Returns true if the difference is not worth a message. */
    public boolean resembles(HandshakeReport other) {
        return accepting == other.accepting && counts.resemble(other.counts);
    }
}
