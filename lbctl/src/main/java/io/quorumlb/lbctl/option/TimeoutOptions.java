package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.output.PoolTimeouts;
import io.quorumlb.proto.v1.Pool;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The idle, affinity and host timeouts of a pool. Omitted options leave their fields unchanged. */
public final class TimeoutOptions {
    @Option(
            names = "--tcp-idle-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.Idle.class,
            description = "Minimum time for which a silent TCP connection keeps its member, 10s..24h. Default: 1h.")
    private Optional<Duration> tcpIdle = Optional.empty();

    @Option(
            names = "--udp-idle-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.Idle.class,
            description = "Minimum time for which a silent UDP flow keeps its member, 10s..24h. Default: 60s.")
    private Optional<Duration> udpIdle = Optional.empty();

    @Option(
            names = "--affinity-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.Affinity.class,
            description = "Keep each client address on its member until it has been silent for this time, 1s..18h;"
                    + " 0 turns it off. Implies the source address hash. Default: off.")
    private Optional<Duration> affinity = Optional.empty();

    @Option(
            names = "--host-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.Host.class,
            description = "Time for which the host of a member that is down must be silent before the connections that"
                    + " it has kept are reset, 1s..1h. Default: 30s; 2s for a single primary.")
    private Optional<Duration> host = Optional.empty();

    /** Applies the options to a pool. A default idle timeout is left unset, as the cluster returns it. */
    public void applyTo(Pool.Builder pool) {
        tcpIdle.ifPresent(time -> pool.setTcpIdleTimeoutMillis(millis(time, PoolTimeouts.TCP_IDLE_DEFAULT_MILLIS)));
        udpIdle.ifPresent(time -> pool.setUdpIdleTimeoutMillis(millis(time, PoolTimeouts.UDP_IDLE_DEFAULT_MILLIS)));
        affinity.ifPresent(time -> pool.setAffinityTimeoutMillis((int) time.toMillis()));
        host.ifPresent(time -> pool.setHostTimeoutMillis((int) time.toMillis()));
    }

    static int millis(Duration time, int defaultMillis) {
        return time.toMillis() == defaultMillis ? 0 : (int) time.toMillis();
    }
}
