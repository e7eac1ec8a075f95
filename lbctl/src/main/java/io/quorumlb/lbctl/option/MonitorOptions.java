package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.ProbeAddress;
import io.quorumlb.proto.v1.ProbeTls;
import io.quorumlb.service.DefaultMonitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The health monitor options. Omitted options leave their fields unchanged. */
public final class MonitorOptions {
    @Option(
            names = "--monitor",
            paramLabel = "http|https|tcp|tls|grpc|udp|dns|icmp|none",
            description = "Probe type. Default: http for a pool. For a service: tcp, or http with --path,"
                    + " udp with --payload and dns with --query.")
    private Optional<String> type = Optional.empty();

    @Mixin
    private final HttpCheckOptions http = new HttpCheckOptions();

    @Option(
            names = "--service",
            paramLabel = "NAME",
            description = "Service to check (gRPC). Default: empty, which checks the whole server.")
    private Optional<String> service = Optional.empty();

    @Mixin
    private final ProbeTlsOptions tls = new ProbeTlsOptions();

    @Option(
            names = "--probe-port",
            paramLabel = "PORT",
            converter = CountConverter.Port.class,
            description = "Port to probe, 1..65535. Default: 0, which probes each member's own port.")
    private Optional<Integer> port = Optional.empty();

    @Option(
            names = "--probe-address",
            paramLabel = "vip|member",
            description = "Address to probe in a direct pool: the pool's VIPs at the member's MAC address, which also"
                    + " checks the member's setup, or the member's own address. Default: vip.")
    private Optional<String> address = Optional.empty();

    @Mixin
    private final UdpProbeOptions bytes = new UdpProbeOptions();

    @Mixin
    private final DnsProbeOptions dns = new DnsProbeOptions();

    @Option(
            names = "--step",
            paramLabel = "STEP",
            description = "Step of a dialogue, such as 'send PING\\r\\n' or 'expect +PONG' (TCP and TLS). Repeatable;"
                    + " replaces all steps. An empty value removes them.")
    private List<String> steps = new ArrayList<>();

    @Option(
            names = "--silence-down",
            description = "Treat a missing response as a failure; reverts --silence-up (UDP).")
    private boolean silenceDown;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = DurationConverter.Interval.class,
            description = "Time between the starts of two probes, 100ms..60m. Default: 1s.")
    private Optional<Duration> interval = Optional.empty();

    @Option(
            names = "--probe-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.Probe.class,
            description = "Probe timeout, from 10ms up to the interval. Default: 500ms, or the interval if shorter.")
    private Optional<Duration> timeout = Optional.empty();

    @Option(
            names = "--probe-fast-interval",
            paramLabel = "TIME",
            converter = DurationConverter.Probe.class,
            description = "Probe interval while a member is suspect, from 10ms up to the interval."
                    + " Default: 200ms, or the interval if shorter.")
    private Optional<Duration> fastInterval = Optional.empty();

    @Option(
            names = "--rise",
            paramLabel = "N",
            converter = CountConverter.Probes.class,
            description = "Consecutive successes that mark a member up, 1..100. Default: 2.")
    private Optional<Integer> rise = Optional.empty();

    @Option(
            names = "--fall",
            paramLabel = "N",
            converter = CountConverter.Probes.class,
            description = "Consecutive failures that mark a member down, 1..100. Default: 3.")
    private Optional<Integer> fall = Optional.empty();

    /** Returns the monitor for a new pool. */
    public HealthMonitor newMonitor() {
        // The options are checked against the type, so its default comes first.
        MonitorType initial = type.isEmpty() ? MonitorType.MONITOR_TYPE_HTTP : MonitorType.MONITOR_TYPE_UNSPECIFIED;
        return DefaultMonitor.fill(
                applyTo(HealthMonitor.newBuilder().setType(initial).build()));
    }

    /**
     * Returns the updated monitor.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure if the type is unknown or a payload is malformed
     */
    public HealthMonitor applyTo(HealthMonitor before) {
        HealthMonitor.Builder monitor = before.toBuilder();
        type.map(value -> EnumNames.parse(MonitorType.values(), value, "--monitor"))
                .filter(newType -> newType != before.getType())
                .ifPresent(newType -> changeType(monitor, newType));
        if (silenceDown) {
            monitor.setSilenceUp(false);
        }
        bytes.applyTo(monitor);
        http.applyTo(monitor);
        dns.applyTo(monitor);
        if (!steps.isEmpty()) {
            monitor.clearSteps()
                    .addAllSteps(steps.stream().filter(step -> !step.isEmpty()).toList());
        }
        service.ifPresent(monitor::setService);
        tls.applyTo(monitor);
        port.ifPresent(monitor::setPort);
        address.map(value -> EnumNames.parse(ProbeAddress.values(), value, "--probe-address"))
                .ifPresent(monitor::setAddress);
        interval.ifPresent(time -> monitor.setIntervalMillis((int) time.toMillis()));
        timeout.ifPresent(time -> monitor.setTimeoutMillis((int) time.toMillis()));
        fastInterval.ifPresent(time -> monitor.setFastIntervalMillis((int) time.toMillis()));
        rise.ifPresent(monitor::setRise);
        fall.ifPresent(monitor::setFall);
        return monitor.build();
    }

    /** Changes the monitor type and keeps the fields that both types share. */
    private static void changeType(HealthMonitor.Builder monitor, MonitorType newType) {
        monitor.setType(newType).clearPayload().clearExpect().clearSilenceUp().clearService();
        monitor.clearDnsName().clearDnsType().clearDnsExpect();
        if (newType != MonitorType.MONITOR_TYPE_TCP && newType != MonitorType.MONITOR_TYPE_TLS) {
            monitor.clearSteps();
        }
        if (newType == MonitorType.MONITOR_TYPE_ICMP) {
            monitor.clearPort();
        } else if (newType == MonitorType.MONITOR_TYPE_NONE) {
            monitor.clearPort().clearAddress();
        }
        if (newType != MonitorType.MONITOR_TYPE_HTTP && newType != MonitorType.MONITOR_TYPE_HTTPS) {
            monitor.clearPath()
                    .clearMethod()
                    .clearHeaders()
                    .clearExpectStatus()
                    .clearExpectBody()
                    .clearWeightHeader();
        } else if (monitor.getPath().isEmpty()) {
            monitor.setPath("/");
        }
        boolean usesTls = switch (newType) {
            case MONITOR_TYPE_HTTPS, MONITOR_TYPE_TLS, MONITOR_TYPE_GRPC -> true;
            case MONITOR_TYPE_HTTP,
                    MONITOR_TYPE_TCP,
                    MONITOR_TYPE_UDP,
                    MONITOR_TYPE_ICMP,
                    MONITOR_TYPE_DNS,
                    MONITOR_TYPE_NONE,
                    MONITOR_TYPE_UNSPECIFIED,
                    UNRECOGNIZED -> false;
        };
        if (!usesTls) {
            monitor.clearTls().clearTlsName().clearTlsAuthority().clearTlsClientCertificate();
        } else if (monitor.getTls() == ProbeTls.PROBE_TLS_OFF) {
            monitor.clearTls();
        }
    }
}
