package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;

/**
 * An address argument with an optional port.
 *
 * @param port 1..65535, or 0 if the argument has none
 */
public record HostPort(IpAddress address, int port) {
    /** The highest TCP or UDP port. */
    public static final int PORT_MAX = 65_535;

    /**
     * Parses ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT.
     *
     * @param label the argument's name, for error messages
     * @throws CommandFailure if the address or the port is invalid
     */
    public static HostPort parse(String label, String text) {
        rejectOtherNotations(label, text);
        int close = text.indexOf(']');
        if (text.startsWith("[") && close > 0) {
            String rest = text.substring(close + 1);
            if (!rest.isEmpty() && !rest.startsWith(":")) {
                throw usageError("%s: '%s' must be ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT".formatted(label, text));
            }
            return new HostPort(
                    parseAddress(label, text.substring(1, close)), rest.isEmpty() ? 0 : port(label, rest.substring(1)));
        }
        int colon = text.indexOf(':');
        boolean hasPort = colon >= 0 && colon == text.lastIndexOf(':');
        return hasPort
                ? new HostPort(parseAddress(label, text.substring(0, colon)), port(label, text.substring(colon + 1)))
                : new HostPort(parseAddress(label, text), 0);
    }

    /**
     * Parses an address without a port.
     *
     * @throws CommandFailure if the address is invalid
     */
    public static IpAddress address(String label, String text) {
        HostPort parsed = parse(label, text);
        if (parsed.port != 0) {
            throw usageError("%s: '%s' must not have a port; write %s".formatted(label, text, parsed.address));
        }
        return parsed.address;
    }

    /** The address parser would report these as malformed IPv4 or IPv6, which does not point to the mistake. */
    private static void rejectOtherNotations(String label, String text) {
        if (text.contains("://")) {
            throw usageError("%s: '%s' is a URL; give only the IP address and any port".formatted(label, text));
        }
        if (text.contains(",")) {
            throw usageError("%s: '%s' contains a comma; give one address per argument".formatted(label, text));
        }
        if (text.matches(".+/[0-9]{1,3}(:[0-9]+)?")) {
            throw usageError("%s: '%s' has a prefix length; give the address without it".formatted(label, text));
        }
    }

    private static IpAddress parseAddress(String label, String text) {
        if (text.matches("[A-Za-z][A-Za-z0-9._-]*")) {
            throw usageError("%s: '%s' is a name; give an IP address".formatted(label, text));
        }
        try {
            return IpAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw usageError("%s: %s".formatted(label, e.getMessage()));
        }
    }

    static int port(String label, String text) {
        int port = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > PORT_MAX) {
            throw usageError("%s: the port must be 1..%d, got '%s'".formatted(label, PORT_MAX, text));
        }
        return port;
    }

    private static CommandFailure usageError(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }

    /** Returns {@code 10.20.0.2:8080} or {@code [fd00:20::2]:8080}. */
    @Override
    public String toString() {
        return (address.family() == IpFamily.IPV4 ? "%s:%d" : "[%s]:%d").formatted(address, port);
    }
}
