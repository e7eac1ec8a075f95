package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.TracedPacket;

/** Parses the arguments of {@code lbctl trace}. */
final class TraceArguments {
    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final int SCTP = 132;
    private static final int PROTOCOL_MAX = 255;
    private static final int PORT_MAX = 65_535;
    private static final int NONE = -1;

    private TraceArguments() {}

    /** An address and a port; the port is 0 if omitted. */
    private record AddressPort(IpAddress address, int port) {}

    /**
     * Returns the packet to trace.
     *
     * @param protocol tcp, udp, sctp or a number
     * @param client an address with an optional port; an IPv6 address with a port needs brackets
     * @param vip in the same format
     * @throws CommandFailure if an argument is invalid
     */
    static TracedPacket parse(String protocol, String client, String vip) {
        int number = protocol(protocol);
        AddressPort from = parseAddressPort("CLIENT", client, number);
        AddressPort to = parseAddressPort("VIP", vip, number);
        if (from.address().family() != to.address().family()) {
            throw usageError("%s and %s must have the same address family".formatted(from.address(), to.address()));
        }
        return TracedPacket.newBuilder()
                .setProtocol(number)
                .setSourceAddress(from.address().toString())
                .setSourcePort(from.port())
                .setDestinationAddress(to.address().toString())
                .setDestinationPort(to.port())
                .build();
    }

    private static int protocol(String text) {
        int number = switch (EnumNames.lower(text)) {
            case "tcp" -> TCP;
            case "udp" -> UDP;
            case "sctp" -> SCTP;
            default -> number(text, PROTOCOL_MAX);
        };
        if (number == NONE) {
            throw usageError("PROTOCOL must be tcp, udp, sctp or 1..%d, got '%s'".formatted(PROTOCOL_MAX, text));
        }
        return number;
    }

    private static AddressPort parseAddressPort(String label, String text, int protocol) {
        AddressPort parsed = parseAddressPort(label, text);
        boolean hasPorts = protocol == TCP || protocol == UDP || protocol == SCTP;
        if (hasPorts && parsed.port() == 0) {
            throw usageError("%s: '%s' must include a port, 1..%d, as in 10.40.0.9:12345 or [fd00:40::9]:12345"
                    .formatted(label, text, PORT_MAX));
        }
        if (!hasPorts && parsed.port() != 0) {
            throw usageError(
                    "%s: '%s' must not include a port: protocol %d has no ports".formatted(label, text, protocol));
        }
        return parsed;
    }

    private static AddressPort parseAddressPort(String label, String text) {
        int close = text.indexOf(']');
        if (text.startsWith("[") && close > 0) {
            String rest = text.substring(close + 1);
            if (!rest.isEmpty() && !rest.startsWith(":")) {
                throw usageError("%s: '%s' must be ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT".formatted(label, text));
            }
            return new AddressPort(
                    address(label, text.substring(1, close)), rest.isEmpty() ? 0 : port(label, rest.substring(1)));
        }
        int colon = text.indexOf(':');
        boolean hasPort = colon >= 0 && colon == text.lastIndexOf(':');
        return hasPort
                ? new AddressPort(address(label, text.substring(0, colon)), port(label, text.substring(colon + 1)))
                : new AddressPort(address(label, text), 0);
    }

    private static IpAddress address(String label, String text) {
        try {
            return IpAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw usageError("%s: %s".formatted(label, e.getMessage()));
        }
    }

    private static int port(String label, String text) {
        int port = number(text, PORT_MAX);
        if (port == NONE) {
            throw usageError("%s: the port must be 1..%d, got '%s'".formatted(label, PORT_MAX, text));
        }
        return port;
    }

    /** Parses a number from 1 to {@code max}; returns {@link #NONE} for any other text. */
    private static int number(String text, int max) {
        boolean digits = !text.isEmpty() && text.length() <= 9 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        int number = digits ? Integer.parseInt(text) : 0;
        return number >= 1 && number <= max ? number : NONE;
    }

    private static CommandFailure usageError(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }
}
