package io.quorumlb.lbctl.service;

import io.quorumlb.lbctl.option.BalanceOptions;
import io.quorumlb.lbctl.option.ConnectionLogOptions;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.MonitorOptions;
import io.quorumlb.lbctl.option.PathCheckOptions;
import io.quorumlb.lbctl.option.PrimaryOptions;
import io.quorumlb.lbctl.option.RetryOptions;
import io.quorumlb.lbctl.option.TimeoutOptions;
import io.quorumlb.lbctl.option.TunnelOptions;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.OnFailureText;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Pool;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The settings of a service's pool, shared by {@code service create} and {@code service set}. */
final class ServicePoolOptions {
    @Option(
            names = "--forwarding",
            paramLabel = ForwardingText.VALUES,
            description = ForwardingText.HELP + " Default: source-nat.")
    private Optional<String> forwarding = Optional.empty();

    @Option(names = "--on-failure", paramLabel = OnFailureText.VALUES, description = OnFailureText.HELP)
    private Optional<String> onFailure = Optional.empty();

    @Option(
            names = "--expected-healthy",
            paramLabel = "N",
            converter = CountConverter.MembersOrDefault.class,
            description =
                    "Members that must serve for the status not to be degraded, 1..65535; capped at the number of enabled members. Default: 0, which means all.")
    private Optional<Integer> expectedHealthy = Optional.empty();

    @Option(
            names = "--check-ports",
            negatable = true,
            description =
                    "Check each of several TCP ports, and send a port's clients only to the members on which it works. Default: on for a new service.")
    private Optional<Boolean> checkPorts = Optional.empty();

    @Mixin
    private final BalanceOptions balance = new BalanceOptions();

    @Mixin
    private final PrimaryOptions primary = new PrimaryOptions();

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

    /** Applies the options that are given. */
    void applyTo(Pool.Builder pool) {
        pool.setMonitor(monitor.applyTo(pool.getMonitor()));
        expectedHealthy.ifPresent(pool::setExpectedHealthy);
        forwarding.ifPresent(text -> pool.setForwarding(EnumNames.parse(Forwarding.values(), text, "--forwarding")));
        onFailure.map(OnFailureText::parse).ifPresent(pool::setOnFailure);
        checkPorts.ifPresent(on -> pool.getServiceBuilder().setCheckPorts(on));
        balance.applyTo(pool);
        primary.applyTo(pool);
        timeouts.applyTo(pool);
        tunnel.applyTo(pool);
        log.applyTo(pool);
        pathChecks.applyTo(pool);
        retries.applyTo(pool);
    }
}
