package io.quorumlb.lbctl.connection;

import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.net.Cidr;
import io.quorumlb.proto.v1.ConnectionFilter;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that select connections. */
final class FilterOptions {
    /** The time that the nodes may take to list their tables. */
    static final Duration LISTING_TIME = Duration.ofSeconds(21);

    @Option(
            names = "--service",
            paramLabel = "SERVICE",
            description =
                    "Only the connections of this service, on all its ports. A listener's name or listener/NAME selects one port.")
    private Optional<String> service = Optional.empty();

    @Option(names = "--pool", paramLabel = "POOL", description = "Only the connections to the members of this pool.")
    private Optional<String> pool = Optional.empty();

    @Option(
            names = "--member",
            paramLabel = "POOL/MEMBER",
            converter = MemberPath.Converter.class,
            description = "Only the connections to this member.")
    private Optional<MemberPath> member = Optional.empty();

    @Option(
            names = "--client",
            paramLabel = "CLIENT",
            description = "Only the connections from this address, ADDRESS:PORT or prefix.")
    private Optional<String> client = Optional.empty();

    @Option(
            names = "--source",
            paramLabel = "ADDRESS[:PORT]",
            description = "Only the connections that a member sees from this source address.")
    private Optional<String> source = Optional.empty();

    @Option(
            names = "--node",
            paramLabel = "NODE",
            description = "Only the connections whose source address this node responds for.")
    private Optional<String> node = Optional.empty();

    /** Returns the filter, or throws a usage error. */
    ConnectionFilter filter() {
        if (pool.isPresent() && member.isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, "--pool cannot be combined with --member, which names its pool");
        }
        var filter = ConnectionFilter.newBuilder();
        service.ifPresent(name -> filter.setService(required("--service", name)));
        pool.ifPresent(name -> filter.setPool(required("--pool", name)));
        member.ifPresent(path -> filter.setPool(path.pool()).setMember(path.member()));
        node.ifPresent(name -> filter.setNode(required("--node", name)));
        client.ifPresent(text -> {
            if (text.contains("/")) {
                filter.setClient(prefix(text).toString());
            } else {
                HostPort parsed = endpoint("--client", text);
                filter.setClient(parsed.address().toString()).setClientPort(parsed.port());
            }
        });
        source.map(text -> endpoint("--source", text))
                .ifPresent(
                        parsed -> filter.setSource(parsed.address().toString()).setSourcePort(parsed.port()));
        return filter.build();
    }

    /** A server with a dual-stack socket logs an IPv4 peer as an IPv4-mapped address. */
    private static HostPort endpoint(String option, String text) {
        return HostPort.parse(option, text.replaceFirst("(?i)^\\[?::ffff:([0-9]+(?:\\.[0-9]+){3})]?", "$1"));
    }

    /** An unset shell variable must not widen a reset. */
    private static String required(String option, String name) {
        if (name.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "%s is empty: give a name, or omit the option".formatted(option));
        }
        return name;
    }

    private static Cidr prefix(String text) {
        try {
            return Cidr.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--client: " + e.getMessage());
        }
    }
}
