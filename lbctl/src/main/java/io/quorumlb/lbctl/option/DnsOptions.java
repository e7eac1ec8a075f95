package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.DnsSource;
import io.quorumlb.proto.v1.Pool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The DNS name of a pool's members. Omitted options leave their fields unchanged. */
public final class DnsOptions {
    @Option(
            names = "--dns",
            paramLabel = "NAME[:PORT]",
            description = "Take members from DNS: address records with a port, SRV records without one.")
    private Optional<String> name = Optional.empty();

    @Option(names = "--dns-family", paramLabel = "ipv4|ipv6", description = "Use A or AAAA records. Default: ipv4.")
    private Optional<String> family = Optional.empty();

    @Option(
            names = "--dns-server",
            paramLabel = "ADDRESS[:PORT]",
            description = "DNS server; repeat for up to 3, or give '' for the default: the leader's /etc/resolv.conf.")
    private List<String> servers = new ArrayList<>();

    @Option(
            names = "--dns-segment",
            paramLabel = "SEGMENT",
            description = "Segment whose router leads to addresses outside every segment. Default: skip them.")
    private Optional<String> segment = Optional.empty();

    @Option(
            names = "--dns-ttl-min",
            paramLabel = "DURATION",
            converter = DurationConverter.Dns.class,
            description = "Minimum time between queries, 1s..24h. Default: 5s.")
    private Optional<Duration> ttlMin = Optional.empty();

    @Option(
            names = "--dns-ttl-max",
            paramLabel = "DURATION",
            converter = DurationConverter.Dns.class,
            description = "Maximum time between queries, 1s..24h. Default: 60s.")
    private Optional<Duration> ttlMax = Optional.empty();

    @Option(
            names = "--dns-hold",
            paramLabel = "DURATION",
            converter = DurationConverter.Dns.class,
            description = "Drain a member once DNS has lacked its address for this time, 1s..24h. Default: 30s.")
    private Optional<Duration> hold = Optional.empty();

    @Option(
            names = "--dns-drain",
            paramLabel = "DURATION",
            converter = DurationConverter.Dns.class,
            description = "Delete such a member after draining it for this time, 1s..24h. Default: 1h.")
    private Optional<Duration> drain = Optional.empty();

    /**
     * Applies the options to a pool.
     *
     * @throws CommandFailure if a value is invalid, or the pool would have DNS settings without a name
     */
    public void applyTo(Pool.Builder pool) {
        DnsSource.Builder source = pool.getDns().toBuilder();
        name.ifPresent(text -> setName(text, source));
        family.ifPresent(text -> source.setIpv6(isIpv6(text)));
        if (!servers.isEmpty()) {
            source.clearServers();
            servers.stream()
                    .filter(text -> !text.isEmpty())
                    .map(text -> HostPort.parse("--dns-server", text))
                    .forEach(server -> source.addServers(
                            server.port() == 0 ? server.address().toString() : server.toString()));
        }
        segment.ifPresent(source::setSegment);
        ttlMin.ifPresent(time -> source.setTtlMinMillis((int) time.toMillis()));
        ttlMax.ifPresent(time -> source.setTtlMaxMillis((int) time.toMillis()));
        hold.ifPresent(time -> source.setHoldMillis((int) time.toMillis()));
        drain.ifPresent(time -> source.setDrainMillis((int) time.toMillis()));
        if (!source.getName().isEmpty()) {
            pool.setDns(source);
        } else if (!source.build().equals(DnsSource.getDefaultInstance())) {
            throw new CommandFailure(
                    ExitCode.USAGE, "the pool has no DNS name; the other DNS options require --dns NAME[:PORT]");
        }
    }

    private static void setName(String text, DnsSource.Builder source) {
        if (!text.matches("[^:/]+(:[^:/]*)?")) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--dns: '%s' must be NAME or NAME:PORT, for example web.example.com:8080".formatted(text));
        }
        String[] parts = text.split(":", 2);
        source.setName(parts[0]).setPort(parts.length == 1 ? 0 : HostPort.port("--dns", parts[1]));
    }

    private static boolean isIpv6(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "ipv4" -> false;
            case "ipv6" -> true;
            default ->
                throw new CommandFailure(ExitCode.USAGE, "--dns-family: '%s' must be ipv4 or ipv6".formatted(text));
        };
    }
}
