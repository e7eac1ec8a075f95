package io.quorumlb.ovs.connection;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;

/**
 * Identifies a source NAT address in an entry's {@linkplain ConnectionEntry#detail detail}, where an IPv6 address would
 * not fit. All nodes must compute the same value, also across versions.
 */
public final class SourceAddressId {
    /** The width of an ID. The detail's remaining bit is set if the client is on the link of a segment. */
    public static final int BITS = 31;

    /** The bits of a detail that hold the ID. */
    public static final int MASK = Integer.MAX_VALUE;

    /** 2^64 divided by the golden ratio, as in Fibonacci hashing. */
    private static final long MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;

    private SourceAddressId() {}

    /** Returns the low bits of an IPv4 address, or a hash of an IPv6 address. */
    public static int of(IpAddress address) {
        return switch (address) {
            case Ipv4Address(int bits) -> bits & MASK;
            case Ipv6Address(long high, long low) ->
                (int) (((high * MULTIPLIER + low) * MULTIPLIER) >>> (Long.SIZE - BITS));
        };
    }
}
