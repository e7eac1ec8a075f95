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

    /** Compares with {@link #reversed}, without the record's own {@code equals}, which the C1 compiler does not inline. */
    boolean isReverseOf(ConntrackTuple other) {
        return sourcePort == other.destinationPort
                && destinationPort == other.sourcePort
                && protocol == other.protocol
                && source.equals(other.destination)
                && destination.equals(other.source);
    }
}
