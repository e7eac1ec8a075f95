package io.quorumlb.ovs.sourcenat.table;

/**
 * The state of a source NAT connection in one switch. It is derived from the {@linkplain ClientSide client side}, because
 * the flows change it without the controller.
 *
 * <pre>
 *            ACK         stamp                 one FIN
 * HANDSHAKE -----> YOUNG -----> OPEN ------------------> CLIENT_CLOSED or MEMBER_CLOSED
 *     |              |           |                               |
 *     +--------------+           +---------------+---------------+
 *            | both FINs, or a reset             | both FINs, or a reset
 *            v                                   v
 *       CLOSED_YOUNG                           CLOSED
 * </pre>
 *
 * <p>A UDP flow is only ever young or open. A client that reuses its port starts again at the left. Packets can be lost and
 * reports can be late, so the controller may read any state after any other. Only its own writes obey {@link #mayBecome}.
 */
public enum ConnectionState {
    /** No stamp, and the TCP handshake is incomplete. */
    HANDSHAKE,

    /** No stamp, so only this switch has the connection. One end may have sent a FIN. */
    YOUNG,

    /** Closed before it got a stamp. The entries only hold the source port. */
    CLOSED_YOUNG,

    /** Stamped, and neither end has sent a FIN. */
    OPEN,

    /** Stamped, and only the client has sent a FIN. */
    CLIENT_CLOSED,

    /** Stamped, and only the member has sent a FIN. */
    MEMBER_CLOSED,

    /** Stamped and closed. The entries hold the source port, and reject late copies. */
    CLOSED;

    static ConnectionState of(boolean stamped, boolean established, Fins fins) {
        if (!stamped) {
            return fins == Fins.BOTH ? CLOSED_YOUNG : established ? YOUNG : HANDSHAKE;
        }
        return switch (fins) {
            case NONE -> OPEN;
            case CLIENT -> CLIENT_CLOSED;
            case MEMBER -> MEMBER_CLOSED;
            case BOTH -> CLOSED;
        };
    }

    /** Returns true if the connection has a stamp, and the other nodes therefore get copies. */
    public boolean isCopied() {
        return isLasting() || this == CLOSED;
    }

    /** Returns true if the connection is copied and not closed. */
    public boolean isLasting() {
        return this == OPEN || this == CLIENT_CLOSED || this == MEMBER_CLOSED;
    }

    /** Returns true if the connection is neither copied nor closed. */
    public boolean awaitsStamp() {
        return this == HANDSHAKE || this == YOUNG;
    }

    public boolean isClosed() {
        return this == CLOSED_YOUNG || this == CLOSED;
    }

    /** Returns true if the controller may write the transition. It removes neither a stamp nor a FIN. */
    public boolean mayBecome(ConnectionState next) {
        return next == this
                || switch (this) {
                    // A peer's query stamps even a handshake.
                    case HANDSHAKE, YOUNG -> next.isLasting();
                    case OPEN -> next.isCopied();
                    case CLIENT_CLOSED, MEMBER_CLOSED -> next == CLOSED;
                    case CLOSED_YOUNG, CLOSED -> false;
                };
    }
}
