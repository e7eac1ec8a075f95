package io.quorumlb.net;

/**
 * The network between a node's host and its own switch, through which the node probes the members of {@code direct}
 * pools. The host calls a stand-in address, and the switch sends the packet to a VIP at a member's MAC address.
 *
 * <p>The addresses must not hide a real network. The IPv4 prefix, 254.176.0.0/12, lies near the end of the reserved
 * 240.0.0.0/4 (RFC 1112, 4). The IPv6 prefix is a unique local one with a random global ID (RFC 4193).
 */
public final class ProbeNetwork {
    /** The name of the switch's internal port. */
    public static final String INTERFACE = "lb-probe";

    /** The number of stand-in addresses per family for direct pools. Tunnels use the upper half of the network. */
    public static final int STAND_INS = (1 << 19) - 16;

    /** The number of low bits in which the addresses of one family differ. */
    public static final int HOST_BITS = 20;

    /** A block of stand-in addresses for tunnels. */
    public enum Block {
        /** Outer destinations, each for one member: 254.184.0.0/14. */
        ENDPOINTS(0x8_0000, 0x4_0000),
        /** Destinations of probes, each for one VIP on one member. */
        PROBES(0xc_0000, 0x3_0000),
        /** Outer sources, each for one network that may send overflow. */
        SENDERS(0xf_0000, 0xf000),
        /** Outer addresses, each for one other node of a routed segment. */
        PEERS(0xf_f000, 0xfff);

        private final int first;
        private final int size;

        Block(int first, int size) {
            this.first = first;
            this.size = size;
        }

        /** Returns the number of addresses per family. */
        public int size() {
            return size;
        }

        /** Returns an address of the block. Any number is valid, and counts modulo the size. */
        public IpAddress standIn(IpFamily family, int number) {
            return address(family, first + Math.floorMod(number, size));
        }
    }

    private static final int IPV4_NETWORK = 254 << 24 | 176 << 16;
    private static final int IPV4_LENGTH = 12;
    private static final long IPV6_NETWORK = 0xfd9c_71b3_e8a4_0000L;
    private static final int IPV6_LENGTH = 64;
    private static final int HOST = 1;
    private static final int REFLECTOR = 2;
    private static final int FIRST_STAND_IN = 8;

    private ProbeNetwork() {}

    /** Returns the host's address with the network's prefix length. */
    public static InterfacePrefix host(IpFamily family) {
        return new InterfacePrefix(address(family, HOST), family == IpFamily.IPV4 ? IPV4_LENGTH : IPV6_LENGTH);
    }

    /** Returns the address at which the switch returns UDP datagrams to their sender. */
    public static IpAddress reflector(IpFamily family) {
        return address(family, REFLECTOR);
    }

    /** Returns a stand-in address. Any number is valid, and counts modulo {@link #STAND_INS}. */
    public static IpAddress standIn(IpFamily family, int number) {
        return address(family, FIRST_STAND_IN + Math.floorMod(number, STAND_INS));
    }

    /** Returns the address with a host number of {@link #HOST_BITS} bits. */
    public static IpAddress address(IpFamily family, int host) {
        return switch (family) {
            case IPV4 -> new Ipv4Address(IPV4_NETWORK | host);
            case IPV6 -> new Ipv6Address(IPV6_NETWORK, host);
        };
    }
}
