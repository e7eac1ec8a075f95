package io.quorumlb.ovs.hash;

import io.quorumlb.net.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * The five-tuple of a packet: the input of the packet hashes.
 *
 * @param source source address
 * @param destination destination address, of the same family
 * @param protocol IP protocol, 0..255
 * @param sourcePort 0..65535; 0 for a protocol without ports
 * @param destinationPort 0..65535; 0 for a protocol without ports
 */
public record Tuple(IpAddress source, IpAddress destination, int protocol, int sourcePort, int destinationPort) {
    /** IP protocol number of TCP. */
    public static final int TCP = 6;

    /** IP protocol number of UDP. */
    public static final int UDP = 17;

    /** IP protocol number of SCTP. */
    public static final int SCTP = 132;

    private static final int PROTOCOL_MAX = 255;
    private static final int PORT_MAX = 65_535;

    /** Checks families and ranges. */
    public Tuple {
        if (source.family() != destination.family()) {
            throw new IllegalArgumentException(
                    "source %s and destination %s must have the same address family".formatted(source, destination));
        }
        if (protocol < 0 || protocol > PROTOCOL_MAX) {
            throw new IllegalArgumentException("protocol must be 0..%d, got %d".formatted(PROTOCOL_MAX, protocol));
        }
        checkPort("source port", sourcePort);
        checkPort("destination port", destinationPort);
    }

    /** Returns true if the switch parses ports for this IP protocol. */
    public static boolean hasPorts(int protocol) {
        return protocol == TCP || protocol == UDP || protocol == SCTP;
    }

    /** Returns the tuple of the opposite direction. */
    public Tuple reversed() {
        return new Tuple(destination, source, protocol, destinationPort, sourcePort);
    }

    /** Returns this tuple with another source. */
    public Tuple from(IpAddress address, int port) {
        return new Tuple(address, destination, protocol, port, destinationPort);
    }

    private static void checkPort(String name, int port) {
        if (port < 0 || port > PORT_MAX) {
            throw new IllegalArgumentException("%s must be 0..%d, got %d".formatted(name, PORT_MAX, port));
        }
    }

    /** Every connection is a key of several maps, and the C1 compiler does not inline a record's own methods. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Tuple tuple
                && sourcePort == tuple.sourcePort
                && destinationPort == tuple.destinationPort
                && protocol == tuple.protocol
                && source.equals(tuple.source)
                && destination.equals(tuple.destination);
    }

    @Override
    public int hashCode() {
        return (((source.hashCode() * 31 + destination.hashCode()) * 31 + protocol) * 31 + sourcePort) * 31
                + destinationPort;
    }

    /** Returns a readable form, for example {@code tcp 10.40.0.10:4711 > 10.99.0.10:80}. */
    @Override
    public String toString() {
        String name = switch (protocol) {
            case TCP -> "tcp";
            case UDP -> "udp";
            case SCTP -> "sctp";
            default -> "protocol " + protocol;
        };
        return "%s %s > %s"
                .formatted(name, formatEndpoint(source, sourcePort), formatEndpoint(destination, destinationPort));
    }

    private static String formatEndpoint(IpAddress address, int port) {
        return address.toString().indexOf(':') < 0 ? address + ":" + port : "[" + address + "]:" + port;
    }
}
