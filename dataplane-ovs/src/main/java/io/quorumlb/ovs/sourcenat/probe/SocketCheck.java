package io.quorumlb.ovs.sourcenat.probe;

import io.quorumlb.net.RoundTrip;
import io.quorumlb.ovs.packet.TcpHeader;

/**
 * Chooses the probes for one connection, and concludes from the responses whether the member has its socket.
 *
 * <p>The first probe is an ACK, which a firewall that has forgotten the connection picks up. A reset in response
 * proves nothing: conntrack finds the ACK invalid, so a host that forwards the port by DNAT rejects it. A SYN passes conntrack.
 * A SYN-ACK in response proves nothing either, because a SYN proxy sends one too. Only both prove that the socket is gone.
 *
 * <p>One probe is outstanding at a time. The flows divert one response per probe, and would pass on a second as the member's own.
 */
final class SocketCheck {
    /** Each kind of probe gets two attempts. */
    private static final int UNACKNOWLEDGED_PROBES_MAX = 4;

    /** For a socket that has responded. It ignores a probe that closely follows a delayed one, and any may be lost. */
    private static final int PROBES_MAX = 10;

    private static final int PATIENCE_PER_ROUND_TRIP = 4;

    enum Verdict {
        /** Another probe is needed. */
        PENDING,
        ALIVE,
        GONE,
        UNKNOWN
    }

    private final int acksNeeded;
    private int probes;

    /** The flags of the latest probe. */
    private int flags;

    /** The probes that the socket has acknowledged. Invariant: at most {@link #probes}. */
    private int acks;

    /** The latest probe has no response yet. */
    private boolean outstanding;

    private long sentAt;

    /** The nanoseconds for which a probe may be outstanding. The first response shows the member's distance. */
    private long patience = RoundTrip.MAX.toNanos();

    private int lastAcknowledged;
    private boolean ackRejected;
    private boolean synAccepted;

    /** A client uses the ports again. Each further probe would make the flows hold back one of its SYN-ACKs. */
    private boolean reopened;

    /** Starts a check that finds the socket alive once it has acknowledged so many probes. */
    SocketCheck(int acksNeeded) {
        this.acksNeeded = acksNeeded;
    }

    /** Returns true if the response to the latest probe may still come. */
    boolean awaitsResponse(long now) {
        return outstanding && now - sentAt < patience;
    }

    /** Returns the flags of the next probe. The two kinds alternate until the socket acknowledges one. */
    int nextProbe(long now) {
        assert verdict() == Verdict.PENDING;
        if (acks == 0) {
            flags = probes % 2 == 0 ? TcpHeader.ACK : TcpHeader.SYN;
        }
        probes++;
        outstanding = true;
        sentAt = now;
        return flags;
    }

    /** Notes a packet of the connection. A probe has the sequence number 0, which a SYN-ACK must acknowledge. */
    void onResponse(TcpHeader response, long now) {
        if (outstanding) {
            outstanding = false;
            patience = Math.min(RoundTrip.MAX.toNanos(), (now - sentAt) * PATIENCE_PER_ROUND_TRIP);
        }
        if (response.has(TcpHeader.RST)) {
            ackRejected |= flags == TcpHeader.ACK;
        } else if (response.has(TcpHeader.SYN)) {
            synAccepted |= probes > 1 && response.acknowledgement() == 1;
            reopened |= response.acknowledgement() != 1;
        } else if (lastAcknowledged < probes) {
            lastAcknowledged = probes;
            acks++;
        }
    }

    Verdict verdict() {
        if (reopened) {
            return Verdict.UNKNOWN;
        }
        if (acks >= acksNeeded) {
            return Verdict.ALIVE;
        }
        if (synAccepted) {
            return ackRejected ? Verdict.GONE : Verdict.UNKNOWN;
        }
        return probes < (acks == 0 ? UNACKNOWLEDGED_PROBES_MAX : PROBES_MAX) ? Verdict.PENDING : Verdict.UNKNOWN;
    }

    /** Returns true if a probe has started a handshake, which the member keeps until it gets a reset. */
    boolean hasStartedHandshake() {
        return synAccepted;
    }

    /** Returns true if the socket has acknowledged every probe, so that no reset can have passed the switch. */
    boolean wasAlwaysAcknowledged() {
        return acks == probes && !ackRejected;
    }
}
