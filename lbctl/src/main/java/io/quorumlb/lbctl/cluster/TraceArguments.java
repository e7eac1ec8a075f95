package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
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
        HostPort from = parseAddressPort("CLIENT", client, number);
        HostPort to = parseAddressPort("VIP", vip, number);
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

    private static HostPort parseAddressPort(String label, String text, int protocol) {
        HostPort parsed = HostPort.parse(label, text);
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
