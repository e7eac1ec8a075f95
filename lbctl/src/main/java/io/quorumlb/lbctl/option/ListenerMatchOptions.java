package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options for the protocol and ports that a listener matches. */
public final class ListenerMatchOptions {
    /** {@code 10.99.0.10}, {@code 10.99.0.10:80}, {@code fd00::1}, {@code [fd00::1]} or {@code [fd00::1]:80}. */
    private static final Pattern VIP = Pattern.compile(
            "(?:([^:\\[\\]]+(?=:[^:]*$|$)|[0-9]+(?:\\.[0-9]+){3})|\\[([^\\[\\]]+)\\])(?::([^:]+(?::[^:]+)*))?|([^\\[\\]]*:[^\\[\\]]*:[^\\[\\]]*)");

    private static final Pattern PORTS = Pattern.compile("([0-9]{1,5})(?:-([0-9]{1,5}))?");
    private static final String ALL = "all";

    @Option(
            names = "--protocol",
            paramLabel = "tcp|udp|any",
            description =
                    "IP protocol; any matches all IP packets to the VIP. A service may have tcp,udp. Default: tcp.")
    private String protocol = "tcp";

    @Option(
            names = "--port",
            paramLabel = "PORTS",
            description =
                    "Port, range such as 8000-8100, or all; for a service also a list such as 80,443. Not valid with --protocol any."
                            + " With a range or all, the destination port is not translated.")
    private Optional<String> ports = Optional.empty();

    @Option(
            names = "--member-port",
            paramLabel = "PORT",
            converter = CountConverter.Port.class,
            description =
                    "Destination port on the members; requires a single listener port. Default: each member's port."
                            + " The pool's health check applies; for a separate one, see 'lbctl pool create --follow'.")
    private Optional<Integer> memberPort = Optional.empty();

    /**
     * Sets the listener's VIP, protocol and ports.
     *
     * @param vip the argument as typed, with or without a port
     * @throws CommandFailure if the VIP or a port is malformed, or the port is missing or specified twice
     */
    public void applyTo(String vip, Listener.Builder listener) {
        if (protocols().size() > 1) {
            throw usageError(
                    "--protocol '%s': a listener has one protocol; create one listener for each, or use 'lbctl service create'"
                            .formatted(protocol));
        }
        List<String> several = applyFirstTo(vip, listener);
        if (!several.isEmpty()) {
            throw usageError(
                    "ports '%s': a listener has one port or range; create one listener for each, with --member-port for its target, or use 'lbctl service create'"
                            .formatted(String.join(",", several)));
        }
    }

    /** Returns the distinct protocols, TCP first. */
    public List<Protocol> protocols() {
        return Stream.of(protocol.split(",", -1))
                .map(text -> EnumNames.parse(Protocol.values(), text.strip(), "--protocol"))
                .distinct()
                .sorted()
                .toList();
    }

    /** Sets the listener as {@link #applyTo} does, with the first of the protocols. Returns the ports instead of setting them if there are several. */
    public List<String> applyFirstTo(String vip, Listener.Builder listener) {
        Matcher parts = VIP.matcher(vip);
        if (!parts.matches()) {
            throw usageError(
                    "VIP: '%s' is neither an address nor ADDRESS:PORT, for example 10.99.0.10:80 or [fd00:99::10]:80"
                            .formatted(vip));
        }
        Optional<String> vipPort = Optional.ofNullable(parts.group(3));
        if (vipPort.isPresent() && ports.isPresent()) {
            throw usageError("--port '%s' conflicts with port '%s' of the VIP; specify only one"
                    .formatted(ports.get(), vipPort.get()));
        }
        Protocol parsedProtocol = protocols().getFirst();
        listener.setProtocol(parsedProtocol)
                .setVip(Optional.ofNullable(parts.group(1))
                        .or(() -> Optional.ofNullable(parts.group(2)))
                        .orElseGet(() -> parts.group(4)));
        if (parts.group(4) != null && ports.isEmpty() && parsedProtocol != Protocol.PROTOCOL_ANY) {
            throw usageError("--port is required; or put the address in brackets and append the port, as in [%s]:80"
                    .formatted(vip));
        }
        memberPort.ifPresent(listener::setMemberPort);
        Optional<String> given = vipPort.or(() -> ports);
        if (given.isPresent() && given.get().matches(".*[,:].*") && parsedProtocol != Protocol.PROTOCOL_ANY) {
            return List.of(given.get().split(",", -1));
        }
        applyPorts(vipPort.isPresent() ? "VIP port" : "--port", given, parsedProtocol, listener);
        return List.of();
    }

    /** Returns true if the options determine the ports, so that the VIP needs none. */
    public boolean selectsPorts() {
        return ports.isPresent() || protocol.equalsIgnoreCase("any");
    }

    private void applyPorts(String label, Optional<String> given, Protocol parsedProtocol, Listener.Builder listener) {
        if (parsedProtocol == Protocol.PROTOCOL_ANY) {
            given.ifPresent(text -> {
                throw usageError("%s '%s' is not valid with --protocol any, which has no ports".formatted(label, text));
            });
            return;
        }
        String text =
                given.orElseThrow(() -> usageError("--port is required: a port, a range such as 8000-8100, or all"));
        if (text.equals(ALL)) {
            listener.setAllPorts(true);
            return;
        }
        Matcher range = PORTS.matcher(text);
        if (!range.matches()) {
            throw usageError("%s: '%s' is not a port, a range such as 8000-8100, or all".formatted(label, text));
        }
        listener.setPort(Integer.parseInt(range.group(1)));
        Optional.ofNullable(range.group(2)).map(Integer::parseInt).ifPresent(listener::setPortLast);
    }

    private static CommandFailure usageError(String text) {
        return new CommandFailure(ExitCode.USAGE, text);
    }
}
