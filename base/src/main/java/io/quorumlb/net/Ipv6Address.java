package io.quorumlb.net;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/**
 * An IPv6 address.
 *
 * @param high the first eight bytes in network order
 * @param low the last eight bytes in network order
 */
public record Ipv6Address(long high, long low) implements IpAddress {
    private static final int GROUPS = 8;
    private static final int GROUPS_PER_LONG = 4;
    private static final int GROUP_BITS = 16;
    private static final int GROUP_MASK = 0xffff;
    private static final Pattern SYNTAX = Pattern.compile("\\p{XDigit}{0,4}(?::\\p{XDigit}{0,4}){2,8}");
    private static final String GAP = "::";
    private static final long MAPPED_PREFIX = 0xffffL;

    /** Rejects IPv4-mapped addresses, which would give one host two keys. */
    public Ipv6Address {
        if (high == 0 && (low >>> 32) == MAPPED_PREFIX) {
            throw new IllegalArgumentException("address ::ffff:%s is IPv4-mapped: write it as %s"
                    .formatted(new Ipv4Address((int) low), new Ipv4Address((int) low)));
        }
    }

    /**
     * Parses eight hexadecimal groups with at most one {@code ::}, in either case. Zones and embedded dotted decimal
     * are not accepted.
     *
     * @throws IllegalArgumentException if the text is anything else
     */
    public static Ipv6Address parse(String text) {
        if (!SYNTAX.matcher(text).matches()) {
            throw notAnAddress(text);
        }
        Object parsed;
        try {
            parsed = Inet6Address.ofLiteral(text);
        } catch (IllegalArgumentException _) {
            throw notAnAddress(text);
        }
        // The JDK converts an IPv4-mapped address, which the constructor rejects with a hint.
        if (parsed instanceof Inet4Address mapped) {
            return new Ipv6Address(
                    0,
                    MAPPED_PREFIX << 32
                            | Integer.toUnsignedLong(
                                    ByteBuffer.wrap(mapped.getAddress()).getInt()));
        }
        return (Ipv6Address) IpAddress.ofBytes(((Inet6Address) parsed).getAddress());
    }

    private static IllegalArgumentException notAnAddress(String text) {
        return new IllegalArgumentException(
                "address '%s' is not IPv6: expected eight groups of 1..4 hexadecimal digits, or fewer with one '::'"
                        .formatted(text));
    }

    @Override
    public byte[] bytes() {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array();
    }

    @Override
    public IpFamily family() {
        return IpFamily.IPV6;
    }

    /** Orders by numeric value, :: first, and after every IPv4 address. */
    @Override
    public int compareTo(IpAddress other) {
        return switch (other) {
            case Ipv4Address _ -> 1;
            case Ipv6Address(long otherHigh, long otherLow) -> {
                int order = Long.compareUnsigned(high, otherHigh);
                yield order != 0 ? order : Long.compareUnsigned(low, otherLow);
            }
        };
    }

    private int group(int index) {
        long half = index < GROUPS_PER_LONG ? high : low;
        return (int) (half >>> (GROUP_BITS * (GROUPS_PER_LONG - 1 - index % GROUPS_PER_LONG))) & GROUP_MASK;
    }

    /**
     * Returns the RFC 5952 form: lower case, no leading zeros, the first longest run of two or more zero groups
     * compressed.
     */
    @Override
    public String toString() {
        int gapStart = GROUPS;
        int gapLength = 1;
        int run = 0;
        for (int i = 0; i < GROUPS; i++) {
            run = group(i) == 0 ? run + 1 : 0;
            if (run > gapLength) {
                gapLength = run;
                gapStart = i - run + 1;
            }
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < GROUPS; i++) {
            if (i == gapStart) {
                text.append(GAP);
                i += gapLength - 1;
                continue;
            }
            boolean afterGap = i == gapStart + gapLength;
            text.append(i == 0 || afterGap ? "" : ":").append(Integer.toHexString(group(i)));
        }
        return text.toString();
    }
}
