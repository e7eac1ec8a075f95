package io.quorumlb.net;

import java.net.Inet4Address;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 address.
 *
 * @param bits the four bytes in network order, as one integer
 */
public record Ipv4Address(int bits) implements IpAddress {

    /**
     * Parses dotted decimal, for example {@code 10.20.0.2}.
     *
     * @throws IllegalArgumentException if the text is not four decimal numbers 0..255 without leading zeros
     */
    public static Ipv4Address parse(String text) {
        try {
            Inet4Address parsed = Inet4Address.ofLiteral(text);
            // The JDK also accepts fewer numbers, and leading zeros.
            if (parsed.getHostAddress().equals(text)) {
                return new Ipv4Address(ByteBuffer.wrap(parsed.getAddress()).getInt());
            }
        } catch (IllegalArgumentException _) {
            // Reported below.
        }
        throw new IllegalArgumentException(
                "address '%s' is not IPv4: expected four decimal numbers 0..255 without leading zeros".formatted(text));
    }

    @Override
    public byte[] bytes() {
        return new byte[] {(byte) (bits >>> 24), (byte) (bits >>> 16), (byte) (bits >>> 8), (byte) bits};
    }

    @Override
    public IpFamily family() {
        return IpFamily.IPV4;
    }

    /** Orders by numeric value, 0.0.0.0 first, and before every IPv6 address. */
    @Override
    public int compareTo(IpAddress other) {
        return switch (other) {
            case Ipv4Address(int otherBits) -> Integer.compareUnsigned(bits, otherBits);
            case Ipv6Address _ -> -1;
        };
    }

    /** A record's own methods are chains of method handles, which the C1 compiler does not inline. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Ipv4Address address && bits == address.bits;
    }

    @Override
    public int hashCode() {
        return bits;
    }

    /** Returns dotted decimal. */
    @Override
    public String toString() {
        return (bits >>> 24) + "." + ((bits >>> 16) & 0xff) + "." + ((bits >>> 8) & 0xff) + "." + (bits & 0xff);
    }
}
