package io.quorumlb.node.peer;

import java.time.Duration;

/**
 * The timeouts of a peer link.
 *
 * @param connect the connect timeout; shorter than the 1 s SYN retransmission, because a new attempt is faster
 * @param pingInterval the time without a response after which the peer is pinged
 * @param response the time without a response after which the peer counts as lost
 * @param backoff the delay before reconnecting
 * @param propose the time after which a forwarded proposal has an unknown outcome
 * @param relay the same for a relayed proposal; shorter, because the sender cannot see whether the leader still leads
 */
record LinkTimeouts(
        Duration connect,
        Duration pingInterval,
        Duration response,
        Duration backoff,
        Duration propose,
        Duration relay) {
    /** Detects a returning peer within 1 s and a dead peer within 2 s. */
    static final LinkTimeouts DEFAULT = new LinkTimeouts(
            Duration.ofMillis(750),
            Duration.ofMillis(500),
            Duration.ofMillis(1500),
            Duration.ofMillis(200),
            Duration.ofSeconds(4),
            Duration.ofSeconds(2));

    /**
     * Returns the time by which a confirmation in the peer's gossip may be late before the link pings. It is taken from
     * the ping's timeout, so that a dead peer is detected as early.
     */
    Duration confirmationGrace() {
        return response.dividedBy(5);
    }

    /** Returns the time between two checks of a working port that the link does not use. */
    Duration standbyInterval() {
        return pingInterval.multipliedBy(10);
    }

    /**
     * Returns the time that a lost peer has for the TLS handshake and the first response, once TCP has connected. A busy
     * host needs longer than {@link #connect}, and would otherwise never be connected.
     */
    Duration handshake() {
        return connect.plus(response.multipliedBy(2));
    }
}
