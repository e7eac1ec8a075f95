package io.quorumlb.ovs.flow;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.util.Optional;

/**
 * The {@code nat} argument of a {@code ct} action. A connection keeps the translation that it was first committed with,
 * whatever later actions request.
 *
 * @param side the endpoint that a new connection gets translated
 * @param address the endpoint's new address; empty keeps it
 * @param firstPort the lowest new port; 0 keeps the port
 * @param lastPort the highest new port
 */
public record Nat(Side side, Optional<IpAddress> address, int firstPort, int lastPort) {
    /** Applies the translation of a committed connection. Linux ignores it until it has seen a reply. */
    public static final Nat EXISTING = new Nat(Side.NONE, Optional.empty(), 0, 0);

    private static final int PORT_MAX = 0xffff;

    /** The endpoint to translate. */
    public enum Side {
        NONE,
        SOURCE,
        DESTINATION
    }

    /** Checks that ports come with an address, and an address with a side. */
    public Nat {
        boolean validPorts = firstPort == 0 ? lastPort == 0 : address.isPresent() && firstPort <= lastPort;
        if (!validPorts || firstPort < 0 || lastPort > PORT_MAX || (side == Side.NONE && address.isPresent())) {
            throw new IllegalArgumentException("nat: side %s, address %s and ports %d-%d do not fit together"
                    .formatted(side, address, firstPort, lastPort));
        }
    }

    /** Returns the translation to a source address and a free port in a range. */
    public static Nat source(IpAddress address, int firstPort, int lastPort) {
        return new Nat(Side.SOURCE, Optional.of(address), firstPort, lastPort);
    }

    /** Returns the translation to a destination address and port; port 0 keeps the port. */
    public static Nat destination(IpAddress address, int port) {
        return new Nat(Side.DESTINATION, Optional.of(address), port, port);
    }

    /** Returns the argument in {@code ovs-ofctl} syntax. */
    @Override
    public String toString() {
        return switch (side) {
            case NONE -> "nat";
            case SOURCE -> "nat(src" + range() + ")";
            case DESTINATION -> "nat(dst" + range() + ")";
        };
    }

    private String range() {
        if (address.isEmpty() || firstPort == 0) {
            return address.map(only -> "=" + only).orElse("");
        }
        String host = address.get().family() == IpFamily.IPV6
                ? "[" + address.get() + "]"
                : address.get().toString();
        return "=" + host + ":" + firstPort + (lastPort == firstPort ? "" : "-" + lastPort);
    }
}
