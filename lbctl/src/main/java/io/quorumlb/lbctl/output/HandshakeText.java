package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.HandshakeStats;
import io.quorumlb.service.HandshakeShares;

/** Formats the shares of a service's handshakes. Without enough handshakes, a share is a dash. */
public final class HandshakeText {
    private HandshakeText() {}

    public static Cell atOnce(HandshakeStats stats) {
        return Cell.of(HandshakeShares.of(stats).atOnce());
    }

    public static Cell retried(HandshakeStats stats) {
        return Cell.of(HandshakeShares.of(stats).retried());
    }

    public static Cell failed(HandshakeStats stats) {
        var shares = HandshakeShares.of(stats);
        Cell share = Cell.of(shares.failed());
        return stats.getFailed() > 0 && shares.isKnown() ? share.withTone(Cell.Tone.WARNING) : share;
    }
}
