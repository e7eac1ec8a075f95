package io.quorumlb.node.core.path.state;

import io.quorumlb.node.core.time.MonotonicTime;

/**
 * The clients' handshakes on one path, in consecutive flow dumps.
 *
 * @param since the time of the first of those dumps
 * @param opened the number of first SYNs
 * @param accepted the number of SYN-ACKs. It can be larger: a retried connection counts as opened on its first member
 */
public record Handshakes(MonotonicTime since, long opened, long accepted) {
    /** Adds later handshakes. */
    public Handshakes plus(Handshakes later) {
        return new Handshakes(since, opened + later.opened, accepted + later.accepted);
    }

    /**
     * Returns true if so many SYN-ACKs are missing that one of the node's source addresses may be blocked. With several,
     * that is half of one address's share.
     */
    public boolean suggestBan(int sources) {
        long missing = opened - accepted;
        return missing > 0 && (sources == 1 ? accepted == 0 : missing * 2 * sources >= opened);
    }
}
