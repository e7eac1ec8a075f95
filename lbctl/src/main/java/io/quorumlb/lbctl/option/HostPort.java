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
    private static final int PORT_MAX = 65_535;

    /**
     * Parses ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT.
     *
     * @param label the argument's name, for error messages
     * @throws CommandFailure if the address or the port is invalid
     */
    public static HostPort parse(String label, String text) {
        int close = text.indexOf(']');
        if (text.startsWith("[") && close > 0) {
            String rest = text.substring(close + 1);
            if (!rest.isEmpty() && !rest.startsWith(":")) {
                throw usageError("%s: '%s' must be ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT".formatted(label, text));
            }
            return new HostPort(
                    address(label, text.substring(1, close)), rest.isEmpty() ? 0 : port(label, rest.substring(1)));
        }
        int colon = text.indexOf(':');
        boolean hasPort = colon >= 0 && colon == text.lastIndexOf(':');
        return hasPort
                ? new HostPort(address(label, text.substring(0, colon)), port(label, text.substring(colon + 1)))
                : new HostPort(address(label, text), 0);
    }

    /**
     * Parses an address without a port.
     *
     * @throws CommandFailure if the address is invalid
     */
    public static IpAddress address(String label, String text) {
        try {
            return IpAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw usageError("%s: %s".formatted(label, e.getMessage()));
        }
    }

    private static int port(String label, String text) {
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
