package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.BalanceOptions;
import io.quorumlb.lbctl.option.ConnectionLogOptions;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.DnsOptions;
import io.quorumlb.lbctl.option.GuardOptions;
import io.quorumlb.lbctl.option.MonitorOptions;
import io.quorumlb.lbctl.option.PathCheckOptions;
import io.quorumlb.lbctl.option.PrimaryOptions;
import io.quorumlb.lbctl.option.RetryOptions;
import io.quorumlb.lbctl.option.TimeoutOptions;
import io.quorumlb.lbctl.option.TunnelOptions;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.OnFailureText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolGuards;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The settings of a pool, shared by {@code pool create} and {@code pool set}. Omitted options leave their fields
 * unchanged.
 */
final class PoolOptions {
    @Option(
            names = "--forwarding",
            paramLabel = ForwardingText.VALUES,
            description = ForwardingText.HELP
                    + " A change breaks established connections. Default: nat, or source-nat if the pool's settings, or its"
                    + " first member or listener, rule that out.")
    private Optional<String> forwarding = Optional.empty();

    @Option(names = "--on-failure", paramLabel = OnFailureText.VALUES, description = OnFailureText.HELP)
    private Optional<String> onFailure = Optional.empty();

    @Option(
            names = "--min-eligible",
            paramLabel = "N",
            converter = CountConverter.MembersOrDefault.class,
            description =
                    "Eligible members that an empty pool needs to serve again, 1..65535; capped at the number of enabled members. Default: 1.")
    private Optional<Integer> minEligible = Optional.empty();

    @Option(
            names = "--expected-healthy",
            paramLabel = "N",
            converter = CountConverter.MembersOrDefault.class,
            description =
                    "Members that must serve for the status not to be degraded, 1..65535; capped at the number of enabled members. Default: 0, which means all.")
    private Optional<Integer> expectedHealthy = Optional.empty();

    @Option(
            names = "--follow",
            paramLabel = "POOL",
            description =
                    "Use the members of another pool, on --port. Gives a second port of the same servers its own health check.")
    private Optional<String> follow = Optional.empty();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            converter = CountConverter.Port.class,
            description = "Port of all members, 1..65535. Requires --follow.")
    private Optional<Integer> port = Optional.empty();

    @Mixin
    private final PrimaryOptions primary = new PrimaryOptions();

    @Mixin
    private final DnsOptions dns = new DnsOptions();

    @Mixin
    private final BalanceOptions balance = new BalanceOptions();

    @Mixin
    private final TimeoutOptions timeouts = new TimeoutOptions();

    @Mixin
    private final TunnelOptions tunnel = new TunnelOptions();

    @Mixin
    private final ConnectionLogOptions log = new ConnectionLogOptions();

    @Mixin
    private final PathCheckOptions pathChecks = new PathCheckOptions();

    @Mixin
    private final RetryOptions retries = new RetryOptions();

    @Mixin
    private final MonitorOptions monitor = new MonitorOptions();

    @Mixin
    private final GuardOptions guards = new GuardOptions();

    /**
     * Applies the options to a pool.
     *
     * @throws CommandFailure if a linked pool has no port, or an unlinked pool has one
     */
    void applyTo(Pool.Builder desired) {
        primary.applyTo(desired);
        // An existing pool has an ID. A change of its mode breaks connections, so it is never implied.
        if (primary.singlePrimary() && desired.getId() == 0) {
            desired.setForwarding(Forwarding.FORWARDING_SOURCE_NAT);
        }
        // A new pool names even nat, because the cluster would otherwise choose the mode.
        forwarding
                .map(text -> desired.getId() == 0
                        ? EnumNames.parse(Forwarding.values(), text, "--forwarding")
                        : ForwardingText.parse(text))
                .ifPresent(desired::setForwarding);
        onFailure.map(OnFailureText::parse).ifPresent(desired::setOnFailure);
        balance.applyTo(desired);
        timeouts.applyTo(desired);
        tunnel.applyTo(desired);
        log.applyTo(desired);
        pathChecks.applyTo(desired);
        retries.applyTo(desired);
        minEligible.ifPresent(desired::setMinEligible);
        expectedHealthy.ifPresent(desired::setExpectedHealthy);
        desired.setMonitor(desired.hasMonitor() ? monitor.applyTo(desired.getMonitor()) : monitor.newMonitor());
        if (!guards.guards().equals(PoolGuards.getDefaultInstance())) {
            desired.mergeGuards(guards.guards());
        }
        applyFollow(desired);
        dns.applyTo(desired);
    }

    private void applyFollow(Pool.Builder desired) {
        follow.ifPresent(name -> desired.setFollow(name.strip()));
        port.ifPresent(desired::setPort);
        if (desired.getFollow().isEmpty() && follow.isPresent()) {
            desired.clearPort();
        }
        if (!desired.getFollow().isEmpty() && desired.getPort() == 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--follow %s requires --port, the port on which the members serve this pool, for example --port 443"
                            .formatted(desired.getFollow()));
        }
        if (desired.getFollow().isEmpty() && desired.getPort() != 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--port %d requires --follow POOL; otherwise give the port with each member, or use --probe-port for the health check port"
                            .formatted(desired.getPort()));
        }
    }
}
