package io.quorumlb.lbctl.service;

import io.quorumlb.lbctl.object.AddressName;
import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A member as given to {@code service create}, with its name and port filled in. */
record MemberArgument(String name, HostPort endpoint) {
    /**
     * Parses arguments of the form {@code [NAME=]ADDRESS[:PORT]}. An unnamed member is named after its address, and
     * also after its port if the address occurs twice.
     *
     * @param vip the VIP whose address family the members must have; empty for a tunnel, which carries both
     * @param defaultPort the port of a member that names none; 0 if each must name one
     * @throws CommandFailure if an argument is malformed, repeated, or of another address family than the VIP
     */
    static List<MemberArgument> parseAll(List<String> arguments, Optional<IpAddress> vip, int defaultPort) {
        List<MemberArgument> given =
                arguments.stream().map(text -> parse(text, vip, defaultPort)).toList();
        Map<IpAddress, Long> uses = given.stream()
                .collect(Collectors.groupingBy(member -> member.endpoint.address(), Collectors.counting()));
        List<MemberArgument> members = given.stream()
                .map(member -> member.withDefaultName(uses.getOrDefault(member.endpoint.address(), 0L)))
                .toList();
        requireDistinct(members, member -> member.endpoint.toString());
        requireDistinct(members, MemberArgument::name);
        return members;
    }

    private static MemberArgument parse(String text, Optional<IpAddress> vip, int defaultPort) {
        int equals = text.indexOf('=');
        HostPort given = HostPort.parse("MEMBER", text.substring(equals + 1));
        if (vip.isPresent() && given.address().family() != vip.get().family()) {
            throw usageError(
                    "MEMBER: %s and the VIP %s must have the same address family; create one service per family"
                            .formatted(given.address(), vip.get()));
        }
        if (given.port() == 0 && defaultPort == 0) {
            throw usageError("MEMBER: '%s' needs a port for its health check, as in %s"
                    .formatted(text, new HostPort(given.address(), 80)));
        }
        return new MemberArgument(
                text.substring(0, Math.max(0, equals)),
                given.port() == 0 ? new HostPort(given.address(), defaultPort) : given);
    }

    private MemberArgument withDefaultName(long addressUses) {
        String address = AddressName.of(endpoint.address());
        return name.isEmpty()
                ? new MemberArgument(addressUses > 1 ? address + "_" + endpoint.port() : address, endpoint)
                : this;
    }

    private static void requireDistinct(List<MemberArgument> members, Function<MemberArgument, String> key) {
        Set<String> seen = new TreeSet<>();
        for (MemberArgument member : members) {
            if (!seen.add(key.apply(member))) {
                throw usageError("MEMBER: %s is given twice".formatted(key.apply(member)));
            }
        }
    }

    private static CommandFailure usageError(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }
}
