package io.quorumlb.consensus.model;

import io.quorumlb.net.Cidr;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;

/**
 * An IPv4 or IPv6 network.
 *
 * @param network the first address; host bits are zero
 * @param length 8..30 for IPv4, 16..126 for IPv6
 */
public record IpPrefix(IpAddress network, int length) {
    private static final int DIGITS_MAX = 3;

    /** Validates the length and the host bits. */
    public IpPrefix {
        int min = network.family() == IpFamily.IPV4 ? 8 : 16;
        int max = network.family() == IpFamily.IPV4 ? 30 : 126;
        if (length < min || length > max) {
            throw new IllegalArgumentException(
                    "prefix length %d of %s is outside %d..%d".formatted(length, network, min, max));
        }
        IpAddress first = Cidr.masked(network, length);
        if (!first.equals(network)) {
            throw new IllegalArgumentException(
                    "network %s/%d has host bits set: use %s/%d".formatted(network, length, first, length));
        }
    }

    /**
     * Parses {@code 10.20.0.0/24} or {@code fd00:20::/64}.
     *
     * @throws IllegalArgumentException if the text is not a valid prefix
     */
    public static IpPrefix parse(String text) {
        int slash = text.indexOf('/');
        String digits = text.substring(slash + 1);
        if (slash < 0
                || digits.isEmpty()
                || digits.length() > DIGITS_MAX
                || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IllegalArgumentException(
                    "'%s' is not a network, for example 10.20.0.0/24 or fd00:20::/64".formatted(text));
        }
        return new IpPrefix(IpAddress.parse(text.substring(0, slash)), Integer.parseInt(digits));
    }

    /** Returns the prefix of the given length that contains the address. */
    public static IpPrefix around(IpAddress address, int length) {
        return new IpPrefix(Cidr.masked(address, length), length);
    }

    /** Returns the address family. */
    public IpFamily family() {
        return network.family();
    }

    /** Returns true if the network contains the address. An address of the other family is never contained. */
    public boolean contains(IpAddress address) {
        return address.family() == family() && Cidr.masked(address, length).equals(network);
    }

    /** Returns true if no host may use the address: it is the network's first address, or its IPv4 broadcast address. */
    public boolean reserves(IpAddress address) {
        return address.equals(network)
                || (network instanceof Ipv4Address(int bits) && address.equals(new Ipv4Address(bits | -1 >>> length)));
    }

    /** Returns true if the networks have an address in common. */
    public boolean overlaps(IpPrefix other) {
        return contains(other.network) || other.contains(network);
    }

    /** Returns {@code network/length}. */
    @Override
    public String toString() {
        return network + "/" + length;
    }
}
