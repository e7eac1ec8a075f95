package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.HandshakeStats;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Formats the shares of a service's handshakes. Without enough handshakes, a share is a dash. */
public final class HandshakeText {
    private HandshakeText() {}

    public static Cell atOnce(HandshakeStats stats) {
        return share(stats, HandshakeStats::getAtOnce);
    }

    public static Cell retried(HandshakeStats stats) {
        return share(stats, HandshakeStats::getRetried);
    }

    public static Cell failed(HandshakeStats stats) {
        Cell share = share(stats, HandshakeStats::getFailed);
        return stats.getFailed() > 0 && isKnown(stats) ? share.withTone(Cell.Tone.WARNING) : share;
    }

    /** Returns true if there were enough handshakes for shares. */
    public static boolean isKnown(HandshakeStats stats) {
        return !stats.getTooFew() && total(stats) > 0;
    }

    /** Returns the three shares as a phrase. */
    public static String summary(HandshakeStats stats) {
        return isKnown(stats)
                ? "%s at once, %s after a retry, %s failed"
                        .formatted(
                                atOnce(stats).text(),
                                retried(stats).text(),
                                failed(stats).text())
                : "too few to judge; the state follows from the checks";
    }

    /** Returns the phrase if the shares are known, and some handshake has not succeeded at once. */
    public static Optional<String> remark(HandshakeStats stats) {
        return isKnown(stats) && stats.getAtOnce() < total(stats)
                ? Optional.of("handshakes: " + summary(stats))
                : Optional.empty();
    }

    /** Only all handshakes are 100 %, and only none is 0 %. */
    private static Cell share(HandshakeStats stats, ToLongFunction<HandshakeStats> outcome) {
        if (!isKnown(stats)) {
            return Cell.of("");
        }
        long part = outcome.applyAsLong(stats);
        long percent = Math.round(100.0 * part / total(stats));
        return Cell.of((part == 0 || part == total(stats) ? percent : Math.clamp(percent, 1, 99)) + "%");
    }

    private static long total(HandshakeStats stats) {
        return stats.getAtOnce() + stats.getRetried() + stats.getFailed();
    }
}
