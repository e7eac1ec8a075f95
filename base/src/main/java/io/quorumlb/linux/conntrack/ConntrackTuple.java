package io.quorumlb.linux.conntrack;

import io.quorumlb.net.IpAddress;

/**
 * The addresses and ports of one direction of a connection.
 *
 * @param protocol the IP protocol number
 */
public record ConntrackTuple(
        IpAddress source, IpAddress destination, int protocol, int sourcePort, int destinationPort) {
    /** Returns the tuple of the opposite direction. */
    public ConntrackTuple reversed() {
        return new ConntrackTuple(destination, source, protocol, destinationPort, sourcePort);
    }
}
