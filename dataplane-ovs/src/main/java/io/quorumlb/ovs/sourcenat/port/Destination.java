package io.quorumlb.ovs.sourcenat.port;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.util.Comparator;

/**
 * A member's address, port and protocol. Each destination has all source ports to itself.
 *
 * @param port 0 for the ports of a listener with a range, which are counted together
 */
public record Destination(IpAddress address, int port, Protocol protocol) implements Comparable<Destination> {
    private static final Comparator<Destination> ORDER = Comparator.comparing(Destination::address)
            .thenComparingInt(Destination::port)
            .thenComparing(Destination::protocol);

    @Override
    public int compareTo(Destination other) {
        return ORDER.compare(this, other);
    }

    /** Returns for example {@code 10.20.0.1, TCP port 8080}. */
    @Override
    public String toString() {
        return port == 0 ? "%s, %s".formatted(address, protocol) : "%s, %s port %d".formatted(address, protocol, port);
    }
}
