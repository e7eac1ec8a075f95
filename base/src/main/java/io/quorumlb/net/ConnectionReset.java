package io.quorumlb.net;

/**
 * An operator's order to end source NAT connections. It never affects later connections, so a node may execute it late or
 * repeatedly.
 *
 * @param stamp the latest stamp of a connection that it ends. A stamp is the time of a connection's first copy, and wraps
 */
public record ConnectionReset(ConnectionFilter filter, int stamp) {
    /** Returns true if a connection with this stamp is old enough to be ended. */
    public boolean covers(int connectionStamp) {
        return stamp - connectionStamp >= 0;
    }
}
