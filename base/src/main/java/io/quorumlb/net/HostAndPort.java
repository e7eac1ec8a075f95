package io.quorumlb.net;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An IP address or a host name, with an optional port, as a user writes it.
 *
 * @param host an address in its canonical form, or a name in lower case
 * @param port 1..65535, or 0 if there is none
 */
public record HostAndPort(String host, int port) {
    /** The highest TCP or UDP port. */
    public static final int PORT_MAX = 65_535;

    /** The first or the last label begins with a letter, so that a mistyped IPv4 address is not a name. */
    private static final Pattern NAME = Pattern.compile("(?:[0-9_][A-Za-z0-9._-]{0,251}\\.)?[A-Za-z][A-Za-z0-9._-]*");

    private static final Pattern NO_ADDRESS = Pattern.compile("[*](:[^:]*)?|:[0-9]+");
    private static final Pattern PREFIX = Pattern.compile(".+/[0-9]{1,3}(:[0-9]+)?");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    /**
     * Parses HOST, HOST:PORT or [ADDRESS]:PORT, ignoring any surrounding white space.
     *
     * @throws IllegalArgumentException with the mistake and the correct notation
     */
    public static HostAndPort parse(String written) {
        String text = written.strip();
        rejectOtherNotations(text);
        int close = text.indexOf(']');
        if (text.startsWith("[") && close > 0) {
            String rest = text.substring(close + 1);
            if (!rest.isEmpty() && !rest.startsWith(":")) {
                throw new IllegalArgumentException(
                        "'%s' must be ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT".formatted(text));
            }
            return new HostAndPort(
                    parseHost(text.substring(1, close)), rest.isEmpty() ? 0 : parsePort(rest.substring(1)));
        }
        int colon = text.indexOf(':');
        boolean hasPort = colon >= 0 && colon == text.lastIndexOf(':');
        return hasPort
                ? new HostAndPort(parseHost(text.substring(0, colon)), parsePort(text.substring(colon + 1)))
                : new HostAndPort(parseHost(text), 0);
    }

    /** The address parser would report these as malformed IPv4 or IPv6, which does not point to the mistake. */
    private static void rejectOtherNotations(String text) {
        if (text.contains("://")) {
            throw new IllegalArgumentException("'%s' is a URL; give only the IP address and any port".formatted(text));
        }
        if (text.contains(",")) {
            throw new IllegalArgumentException("'%s' contains a comma; give one address per argument".formatted(text));
        }
        if (text.chars().anyMatch(Character::isWhitespace)) {
            throw new IllegalArgumentException(
                    "'%s' contains a space; give one address, with any port after a colon, as in 192.0.2.21:80"
                            .formatted(text));
        }
        if (NO_ADDRESS.matcher(text).matches()) {
            throw new IllegalArgumentException("'%s' names no address; give one, as in 192.0.2.50:80".formatted(text));
        }
        if (PREFIX.matcher(text).matches()) {
            throw new IllegalArgumentException("'%s' has a prefix length; give the address without it".formatted(text));
        }
    }

    private static String parseHost(String text) {
        return NAME.matcher(text).matches()
                ? text.toLowerCase(Locale.ROOT)
                : IpAddress.parse(text).toString();
    }

    /**
     * Parses a port.
     *
     * @throws IllegalArgumentException if it is not 1..65535
     */
    public static int parsePort(String text) {
        int port = NUMBER.matcher(text).matches() ? Integer.parseInt(text) : 0;
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("the port must be 1..%d, got '%s'".formatted(PORT_MAX, text));
        }
        return port;
    }

    /** Returns the address; empty if the host is a name. */
    public Optional<IpAddress> address() {
        return NAME.matcher(host).matches() ? Optional.empty() : Optional.of(IpAddress.parse(host));
    }

    /** Returns the host as an object name, which cannot contain a colon: {@code 2001-db8--21}. */
    public String objectName() {
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).replace(':', '-');
    }

    /** Returns {@code db1:5432} or {@code [fd00:20::2]:8080}; only the host if there is no port. */
    @Override
    public String toString() {
        return port == 0 ? host : (host.contains(":") ? "[%s]:%d" : "%s:%d").formatted(host, port);
    }
}
