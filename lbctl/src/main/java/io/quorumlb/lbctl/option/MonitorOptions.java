package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.output.EnumWord;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.ProbeTls;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say how a pool's members are probed; what is not given stays as it is. */
public final class MonitorOptions {
    private static final HealthMonitor NEW = HealthMonitor.newBuilder()
            .setType(MonitorType.MONITOR_TYPE_HTTP)
            .setPath("/")
            .setIntervalMillis(1000)
            .setTimeoutMillis(500)
            .setRise(2)
            .setFall(3)
            .build();

    @Option(
            names = "--monitor",
            paramLabel = "TYPE",
            description = "http, https, tcp, tls, grpc or udp; http for a new pool.")
    private Optional<String> type = Optional.empty();

    @Mixin
    private final HttpCheckOptions http = new HttpCheckOptions();

    @Option(
            names = "--service",
            paramLabel = "NAME",
            description = "gRPC only: the service that is asked about; empty, as it is at first, is the whole server.")
    private Optional<String> service = Optional.empty();

    @Mixin
    private final ProbeTlsOptions tls = new ProbeTlsOptions();

    @Option(
            names = "--probe-port",
            paramLabel = "PORT",
            converter = CountConverter.Port.class,
            description = "Port that is asked, 1..65535; 0 is each member's own, and so for a new pool.")
    private Optional<Integer> port = Optional.empty();

    @Mixin
    private final ProbeBytesOptions bytes = new ProbeBytesOptions();

    @Option(names = "--silence-down", description = "UDP only: no answer is a failure again.")
    private boolean silenceDown;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = TimeConverter.Interval.class,
            description = "From start to start of a probe, 100ms..60m; 1s for a new pool.")
    private Optional<Duration> interval = Optional.empty();

    @Option(
            names = "--probe-timeout",
            paramLabel = "TIME",
            converter = TimeConverter.Probe.class,
            description =
                    "Time for one probe, 10ms up to the interval; 500ms for a new pool, or the interval if that is shorter.")
    private Optional<Duration> timeout = Optional.empty();

    @Option(
            names = "--probe-fast-interval",
            paramLabel = "TIME",
            converter = TimeConverter.Probe.class,
            description = "From start to start of a probe while a member is suspect, 10ms up to the interval;"
                    + " 200ms for a new pool, or the interval if that is shorter.")
    private Optional<Duration> fastInterval = Optional.empty();

    @Option(
            names = "--rise",
            paramLabel = "N",
            converter = CountConverter.Probes.class,
            description = "Successes in a row until up, 1..100; 2 for a new pool.")
    private Optional<Integer> rise = Optional.empty();

    @Option(
            names = "--fall",
            paramLabel = "N",
            converter = CountConverter.Probes.class,
            description = "Failures in a row until down, 1..100; 3 for a new pool.")
    private Optional<Integer> fall = Optional.empty();

    /** Returns the monitor of a new pool. */
    public HealthMonitor ofNew() {
        HealthMonitor monitor = of(NEW);
        return timeout.isPresent()
                ? monitor
                : monitor.toBuilder()
                        .setTimeoutMillis(Math.min(monitor.getTimeoutMillis(), monitor.getIntervalMillis()))
                        .build();
    }

    /**
     * Returns the monitor after the change.
     *
     * @throws CommandFailure if the type is not known or bytes cannot be read
     */
    public HealthMonitor of(HealthMonitor before) {
        HealthMonitor.Builder monitor = before.toBuilder();
        type.map(word -> EnumWord.parse(MonitorType.values(), word, "--monitor"))
                .filter(wanted -> wanted != before.getType())
                .ifPresent(wanted -> change(monitor, wanted));
        if (silenceDown) {
            monitor.setSilenceUp(false);
        }
        bytes.fill(monitor);
        http.fill(monitor);
        service.ifPresent(monitor::setService);
        tls.fill(monitor);
        port.ifPresent(monitor::setPort);
        interval.ifPresent(time -> monitor.setIntervalMillis((int) time.toMillis()));
        timeout.ifPresent(time -> monitor.setTimeoutMillis((int) time.toMillis()));
        fastInterval.ifPresent(time -> monitor.setFastIntervalMillis((int) time.toMillis()));
        rise.ifPresent(monitor::setRise);
        fall.ifPresent(monitor::setFall);
        return monitor.build();
    }

    /** Makes it another kind, which keeps what it has in common with the one before. */
    private static void change(HealthMonitor.Builder monitor, MonitorType wanted) {
        monitor.setType(wanted).clearPayload().clearExpect().clearSilenceUp().clearService();
        if (wanted != MonitorType.MONITOR_TYPE_HTTP && wanted != MonitorType.MONITOR_TYPE_HTTPS) {
            monitor.clearPath().clearMethod().clearHeaders().clearExpectStatus().clearExpectBody();
        } else if (monitor.getPath().isEmpty()) {
            monitor.setPath("/");
        }
        boolean speaksTls = switch (wanted) {
            case MONITOR_TYPE_HTTPS, MONITOR_TYPE_TLS, MONITOR_TYPE_GRPC -> true;
            case MONITOR_TYPE_HTTP, MONITOR_TYPE_TCP, MONITOR_TYPE_UDP, MONITOR_TYPE_UNSPECIFIED, UNRECOGNIZED -> false;
        };
        if (!speaksTls) {
            monitor.clearTls().clearTlsName().clearTlsAuthority();
        } else if (monitor.getTls() == ProbeTls.PROBE_TLS_OFF) {
            monitor.clearTls();
        }
    }
}
