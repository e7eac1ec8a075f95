package io.quorumlb.quota;

/**
 * The connection limits of a port. {@link ConnectionQuota} enforces them.
 *
 * @param total the limit for all clients
 * @param perAddress the limit per client address
 * @param handshakesYield true if the port's handshake authenticates the client, so that a connection which has not
 *     completed it gives way to a new one
 */
public record ConnectionLimits(int total, int perAddress, boolean handshakesYield) {
    /** The limits of the Raft port and of the peer port. */
    public static final ConnectionLimits PEERS = new ConnectionLimits(256, 32, true);

    /** Creates the limits of a port that treats all its connections alike. */
    public ConnectionLimits(int total, int perAddress) {
        this(total, perAddress, false);
    }
}
