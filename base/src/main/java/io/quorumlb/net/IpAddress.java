package io.quorumlb.net;

import java.util.Optional;

/** An IPv4 or IPv6 address with one canonical text form. Ordered by address family, then by value. */
public sealed interface IpAddress extends Comparable<IpAddress> permits Ipv4Address, Ipv6Address {
    /**
     * Parses an IPv4 or IPv6 address.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    static IpAddress parse(String text) {
        return text.indexOf(':') < 0 ? Ipv4Address.parse(text) : Ipv6Address.parse(text);
    }

    /**
     * Returns the address with these bytes.
     *
     * @param bytes in network order, 4 or 16
     * @throws IllegalArgumentException for any other length, or an IPv4-mapped address
     */
    static IpAddress ofBytes(byte[] bytes) {
        return switch (bytes.length) {
            case Integer.BYTES -> new Ipv4Address((int) number(bytes, 0, Integer.BYTES));
            case 2 * Long.BYTES -> new Ipv6Address(number(bytes, 0, Long.BYTES), number(bytes, Long.BYTES, Long.BYTES));
            default -> throw new IllegalArgumentException("an address has 4 or 16 bytes, not " + bytes.length);
        };
    }

    /**
     * Returns the address in a packet or a kernel message; empty if the length is wrong or the address is IPv4-mapped,
     * which anyone can forge.
     */
    static Optional<IpAddress> tryOfBytes(byte[] bytes) {
        try {
            return Optional.of(ofBytes(bytes));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static long number(byte[] bytes, int from, int length) {
        long number = 0;
        for (int at = from; at < from + length; at++) {
            number = number << Byte.SIZE | Byte.toUnsignedLong(bytes[at]);
        }
        return number;
    }

    /** Returns the address family. */
    IpFamily family();

    /** Returns true if the address is routable: not unspecified, loopback, link-local, multicast or reserved. */
    default boolean routable() {
        return switch (this) {
            case Ipv4Address(int bits) -> {
                int first = bits >>> 24;
                yield first != 0 && first != 127 && first < 224 && bits >>> 16 != 0xa9fe;
            }
            // Excludes ::/8 (unspecified, loopback and nothing routable), fe80::/10 and ff00::/8.
            case Ipv6Address(long high, long _) -> {
                int first = (int) (high >>> 48);
                yield first >>> 8 != 0 && first >>> 6 != 0x3fa && first >>> 8 != 0xff;
            }
        };
    }

    /** Returns a copy of the address in network order, 4 or 16 bytes. */
    byte[] bytes();

    /** Returns the canonical text. */
    @Override
    String toString();
}
