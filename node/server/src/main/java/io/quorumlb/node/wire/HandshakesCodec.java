package io.quorumlb.node.wire;

import io.quorumlb.node.core.report.state.HandshakeCounts;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.proto.v1.HandshakeRecord;
import io.quorumlb.proto.v1.HandshakeStats;

/** Converts the outcomes of a listener's handshakes. */
public final class HandshakesCodec {
    private HandshakesCodec() {}

    public static HandshakeStats toWire(HandshakeCounts counts) {
        return HandshakeStats.newBuilder()
                .setAtOnce(counts.atOnce())
                .setRetried(counts.retried())
                .setFailed(counts.failed())
                .setTooFew(counts.areTooFew())
                .build();
    }

    static HandshakeRecord toWire(HandshakeReport report) {
        return HandshakeRecord.newBuilder()
                .setStats(toWire(report.counts()))
                .setAccepting(report.accepting())
                .build();
    }

    static HandshakeReport fromWire(HandshakeRecord message) {
        HandshakeStats stats = message.getStats();
        return new HandshakeReport(
                new HandshakeCounts(
                        WireField.number("handshakes.at_once", stats.getAtOnce()),
                        WireField.number("handshakes.retried", stats.getRetried()),
                        WireField.number("handshakes.failed", stats.getFailed())),
                message.getAccepting());
    }
}
