package io.quorumlb.net;

import java.util.Optional;
import java.util.OptionalInt;

/** The packets to a VIP that a listener matches, and the translation of their destination port. */
public sealed interface Traffic {
    /**
     * One port or a port range of a protocol.
     *
     * @param protocol transport protocol
     * @param ports 1..65535; ports in a range are not translated
     * @param memberPort port on the members, 1..65535, for a single port only; empty means each member's own port
     */
    record Ports(Protocol protocol, PortRange ports, OptionalInt memberPort) implements Traffic {
        /** Checks that a reply's port can be translated back. */
        public Ports {
            if (ports.first() < 1) {
                throw new IllegalArgumentException("port %d is outside 1..%d".formatted(0, PortRange.PORT_MAX));
            }
            if (memberPort.isPresent() && (memberPort.getAsInt() < 1 || memberPort.getAsInt() > PortRange.PORT_MAX)) {
                throw new IllegalArgumentException(
                        "member port %d is outside 1..%d".formatted(memberPort.getAsInt(), PortRange.PORT_MAX));
            }
            if (memberPort.isPresent() && ports.first() < ports.last()) {
                throw new IllegalArgumentException(
                        ("member port %d with ports %s: a member port requires a listener with a single port, because replies"
                                        + " could not be translated back otherwise")
                                .formatted(memberPort.getAsInt(), ports));
            }
        }

        @Override
        public Optional<Protocol> transport() {
            return Optional.of(protocol);
        }

        @Override
        public PortRange repliesFrom(int ownPort) {
            return ports.first() < ports.last() ? ports : PortRange.of(memberPort.orElse(ownPort));
        }

        /** Returns for example {@code tcp 80}. */
        @Override
        public String toString() {
            return label(protocol) + " " + ports;
        }
    }

    /**
     * All ports of a protocol, untranslated.
     *
     * @param protocol transport protocol
     */
    record AllPorts(Protocol protocol) implements Traffic {
        @Override
        public Optional<Protocol> transport() {
            return Optional.of(protocol);
        }

        @Override
        public PortRange ports() {
            return PortRange.ALL;
        }

        @Override
        public PortRange repliesFrom(int ownPort) {
            return PortRange.ALL;
        }

        /** Returns for example {@code tcp all}. */
        @Override
        public String toString() {
            return label(protocol) + " all";
        }
    }

    /** All IP protocols. Only addresses are translated. */
    record Everything() implements Traffic {
        @Override
        public Optional<Protocol> transport() {
            return Optional.empty();
        }

        @Override
        public PortRange ports() {
            return PortRange.ALL;
        }

        @Override
        public PortRange repliesFrom(int ownPort) {
            return PortRange.ALL;
        }

        /** Returns {@code any}. */
        @Override
        public String toString() {
            return "any";
        }
    }

    /** Returns the traffic to one port, forwarded to each member's own port. */
    static Traffic port(Protocol protocol, int port) {
        return new Ports(protocol, PortRange.of(port), OptionalInt.empty());
    }

    /** Returns the traffic to a range of ports, which are not translated. */
    static Traffic range(Protocol protocol, int first, int last) {
        return new Ports(protocol, new PortRange(first, last), OptionalInt.empty());
    }

    /** Returns the transport protocol; empty means all IP protocols. */
    Optional<Protocol> transport();

    /** Returns the matched ports. */
    PortRange ports();

    /**
     * Returns the ports that a member's replies come from.
     *
     * @param ownPort the member's own port
     */
    PortRange repliesFrom(int ownPort);

    /** Returns true if both match a common protocol. */
    default boolean sharesProtocol(Traffic other) {
        return transport().isEmpty()
                || other.transport().isEmpty()
                || transport().equals(other.transport());
    }

    /**
     * Returns true if both can share a VIP, because any packet that both match has a more specific one. From most to
     * least specific: one port, a nested range, its enclosing range, all ports, all protocols.
     */
    default boolean canShareVipWith(Traffic other) {
        if (!sharesProtocol(other) || !ports().overlaps(other.ports())) {
            return true;
        }
        if (!transport().equals(other.transport())) {
            return true;
        }
        boolean nested = ports().contains(other.ports()) || other.ports().contains(ports());
        return nested && !ports().equals(other.ports());
    }

    /**
     * Returns true if a member replies to both from the same ports of one protocol, so that a reply does not reveal the
     * listener.
     *
     * @param ownPort the member's own port
     */
    default boolean sharesMemberPorts(Traffic other, int ownPort) {
        return transport().isPresent()
                && transport().equals(other.transport())
                && repliesFrom(ownPort).equals(other.repliesFrom(ownPort));
    }

    private static String label(Protocol protocol) {
        return switch (protocol) {
            case TCP -> "tcp";
            case UDP -> "udp";
        };
    }
}
