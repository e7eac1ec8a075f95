package io.quorumlb.maglev;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A member's address and port. The table hashes and sorts its canonical text, {@code address:port} or {@code
 * [address]:port}.
 *
 * <p>Keys sort by the bytes of that text, so {@code 10.20.0.10:8080} comes before {@code 10.20.0.9:8080}. IPv6
 * addresses are written as in RFC 5952, so that a member has only one key. The text is computed once.
 */
public final class MemberKey implements Comparable<MemberKey> {
    private static final int PORT_MAX = 65_535;
    private static final int PORT_DIGITS_MAX = 5;

    private final IpAddress address;
    private final int port;
    private final String text;

    /**
     * Creates the key.
     *
     * @param address IPv4 or IPv6
     * @param port 1..65535
     * @throws IllegalArgumentException naming a port out of range
     */
    public MemberKey(IpAddress address, int port) {
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("port %d is outside 1..%d".formatted(port, PORT_MAX));
        }
        this.address = address;
        this.port = port;
        this.text = switch (address) {
            case Ipv4Address _ -> address + ":" + port;
            case Ipv6Address _ -> "[" + address + "]:" + port;
        };
    }

    /**
     * Parses {@code address:port} or {@code [address]:port}.
     *
     * @throws IllegalArgumentException naming the invalid part
     */
    public static MemberKey parse(String text) {
        int colon = text.lastIndexOf(':');
        String digits = text.substring(colon + 1);
        boolean number = !digits.isEmpty()
                && digits.length() <= PORT_DIGITS_MAX
                && digits.chars().allMatch(c -> c >= '0' && c <= '9')
                && (digits.length() == 1 || digits.charAt(0) != '0');
        if (colon < 0 || !number) {
            throw new IllegalArgumentException(
                    "'%s' is not address:port, for example 10.20.0.2:8080 or [2001:db8::1]:8080".formatted(text));
        }
        String address = text.substring(0, colon);
        if (address.indexOf(':') >= 0 && !address.startsWith("[")) {
            throw new IllegalArgumentException(
                    "'%s' is not address:port: put an IPv6 address in brackets, as in [2001:db8::1]:8080"
                            .formatted(text));
        }
        return new MemberKey(address(address), Integer.parseInt(digits));
    }

    private static IpAddress address(String text) {
        boolean bracketed = text.length() > 1 && text.startsWith("[") && text.endsWith("]");
        return bracketed ? Ipv6Address.parse(text.substring(1, text.length() - 1)) : Ipv4Address.parse(text);
    }

    /** Returns the address. */
    public IpAddress address() {
        return address;
    }

    /** Returns the address if it is IPv4. */
    public Optional<Ipv4Address> ipv4() {
        return address instanceof Ipv4Address ipv4 ? Optional.of(ipv4) : Optional.empty();
    }

    /** Returns the port, 1..65535. */
    public int port() {
        return port;
    }

    /** Returns a copy of the canonical text as ASCII bytes. */
    byte[] bytes() {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Orders by the bytes of the canonical text. */
    @Override
    public int compareTo(MemberKey other) {
        // The text is ASCII, so character order equals byte order.
        return text.compareTo(other.text);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MemberKey key && text.equals(key.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** Returns the canonical text. */
    @Override
    public String toString() {
        return text;
    }
}
