package io.quorumlb.net;

/**
 * An IPv4 or IPv6 prefix of any length, from a single address to all addresses of its family.
 *
 * @param network the first address; host bits are zero
 */
public record Cidr(IpAddress network, int length) implements Comparable<Cidr> {
    private static final int DIGITS_MAX = 3;
    private static final int QUOTED_MAX = 60;

    /** Validates the length and the host bits. */
    public Cidr {
        if (length < 0 || length > bits(network)) {
            throw new IllegalArgumentException(
                    "prefix length %d of %s is outside 0..%d".formatted(length, network, bits(network)));
        }
        IpAddress first = masked(network, length);
        if (!first.equals(network)) {
            throw new IllegalArgumentException(
                    "%s/%d has host bits set: use %s/%d for the network, or %s for the address"
                            .formatted(network, length, first, length, network));
        }
    }

    /**
     * Parses {@code 192.0.2.0/24}, {@code 2001:db8::/32} or a single address.
     *
     * @throws IllegalArgumentException if the text is none of these
     */
    public static Cidr parse(String text) {
        int slash = text.indexOf('/');
        String host = slash < 0 ? text : text.substring(0, slash);
        String digits = text.substring(slash + 1);
        if (!consistsOf(host, "0123456789abcdefABCDEF:.", QUOTED_MAX)
                || (slash >= 0 && !consistsOf(digits, "0123456789", DIGITS_MAX))) {
            throw new IllegalArgumentException(
                    "'%s' is not a network or an address, for example 192.0.2.0/24 or 2001:db8::1"
                            .formatted(PlainText.of(text, QUOTED_MAX)));
        }
        IpAddress address = IpAddress.parse(host);
        return new Cidr(address, slash < 0 ? bits(address) : Integer.parseInt(digits));
    }

    private static boolean consistsOf(String text, String characters, int lengthMax) {
        return !text.isEmpty() && text.length() <= lengthMax && text.chars().allMatch(c -> characters.indexOf(c) >= 0);
    }

    /** Returns the prefix of the given length that contains the address. */
    public static Cidr around(IpAddress address, int length) {
        return new Cidr(masked(address, length), length);
    }

    static int bits(IpAddress address) {
        return address instanceof Ipv4Address ? Integer.SIZE : 2 * Long.SIZE;
    }

    /** Returns the address with all but its first {@code length} bits cleared. */
    public static IpAddress masked(IpAddress address, int length) {
        return switch (address) {
            case Ipv4Address(int bits) -> new Ipv4Address(bits & (int) (mask(length) >>> Integer.SIZE));
            case Ipv6Address(long high, long low) ->
                new Ipv6Address(high & mask(length), low & mask(length - Long.SIZE));
        };
    }

    /** Returns a word with the highest {@code length} bits set: none below 1, and all from 64. */
    public static long mask(int length) {
        return length <= 0 ? 0 : -1L << Math.max(0, Long.SIZE - length);
    }

    /** Orders by address, IPv4 first, then by length. */
    @Override
    public int compareTo(Cidr other) {
        int order = network.compareTo(other.network);
        return order != 0 ? order : Integer.compare(length, other.length);
    }

    @Override
    public String toString() {
        return network + "/" + length;
    }
}
