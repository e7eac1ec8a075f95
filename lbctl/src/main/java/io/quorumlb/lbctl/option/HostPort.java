package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.net.HostAndPort;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;

/**
 * An address argument with an optional port.
 *
 * @param port 1..65535, or 0 if the argument has none
 */
public record HostPort(IpAddress address, int port) {
    /** The highest TCP or UDP port. */
    public static final int PORT_MAX = HostAndPort.PORT_MAX;

    /**
     * Parses ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT.
     *
     * @param label the argument's name, for error messages
     * @throws CommandFailure if the address or the port is invalid
     */
    public static HostPort parse(String label, String text) {
        try {
            HostAndPort parsed = HostAndPort.parse(text);
            return new HostPort(
                    parsed.address()
                            .orElseThrow(() -> usageError(
                                    "%s: '%s' is a name; give an IP address".formatted(label, parsed.host()))),
                    parsed.port());
        } catch (IllegalArgumentException e) {
            throw usageError("%s: %s".formatted(label, e.getMessage()));
        }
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

    static int port(String label, String text) {
        try {
            return HostAndPort.parsePort(text);
        } catch (IllegalArgumentException e) {
            throw usageError("%s: %s".formatted(label, e.getMessage()));
        }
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
