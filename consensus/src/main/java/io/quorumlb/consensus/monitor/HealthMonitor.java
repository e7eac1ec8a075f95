package io.quorumlb.consensus.monitor;

import io.quorumlb.maglev.MemberKey;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * The health check settings of a pool.
 *
 * @param check the probe type and its parameters
 * @param port the port to probe, 1..65535; empty for the member's own port
 * @param interval the time between the starts of two probes, 100 ms..1 h
 * @param timeout the time after which a probe without a response fails, 10 ms..interval
 * @param rise the consecutive successes that mark a member up, 1..100
 * @param fall the consecutive failures that mark a member down, 1..100
 * @param fastInterval the interval while the member is suspect, 10 ms..interval
 * @param address the address to probe
 */
public record HealthMonitor(
        MonitorCheck check,
        OptionalInt port,
        Duration interval,
        Duration timeout,
        int rise,
        int fall,
        Duration fastInterval,
        ProbeAddress address) {
    private static final Duration FAST_DEFAULT = Duration.ofMillis(200);
    private static final Duration FAST_MIN = Duration.ofMillis(10);
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration INTERVAL_MAX = Duration.ofHours(1);
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(10);
    private static final int COUNT_MAX = 100;
    private static final int PORT_MAX = 65_535;

    /** Validates the ranges. */
    public HealthMonitor {
        requireBetween("interval", interval, INTERVAL_MIN, INTERVAL_MAX);
        requireBetween("timeout", timeout, TIMEOUT_MIN, interval);
        requireBetween("fast interval", fastInterval, FAST_MIN, interval);
        requireCount("rise", rise);
        requireCount("fall", fall);
        if (port.isPresent() && (check instanceof MonitorCheck.Icmp || check instanceof MonitorCheck.None)) {
            throw new IllegalArgumentException(
                    "monitor port %d does not apply to the types icmp and none: remove it".formatted(port.getAsInt()));
        }
        if (address == ProbeAddress.VIP && check instanceof MonitorCheck.None) {
            throw new IllegalArgumentException(
                    "monitor address vip does not apply to type none, which sends no probes: remove it");
        }
        if (port.isPresent() && (port.getAsInt() < 1 || port.getAsInt() > PORT_MAX)) {
            throw new IllegalArgumentException("monitor port %d is outside 1..%d".formatted(port.getAsInt(), PORT_MAX));
        }
    }

    /** Creates a monitor that probes the default address of its pool's forwarding mode. */
    public HealthMonitor(
            MonitorCheck check,
            OptionalInt port,
            Duration interval,
            Duration timeout,
            int rise,
            int fall,
            Duration fastInterval) {
        this(check, port, interval, timeout, rise, fall, fastInterval, ProbeAddress.DEFAULT);
    }

    /** Returns a copy that probes the given address. */
    public HealthMonitor withAddress(ProbeAddress other) {
        return new HealthMonitor(check, port, interval, timeout, rise, fall, fastInterval, other);
    }

    /** Returns a copy that probes the given port; empty for the member's own. */
    public HealthMonitor withPort(OptionalInt other) {
        return new HealthMonitor(check, other, interval, timeout, rise, fall, fastInterval, address);
    }

    /** Returns a plain TCP check of a port, with this monitor's timing. */
    public HealthMonitor connectingTo(int tcpPort) {
        return new HealthMonitor(
                new MonitorCheck.Tcp(), OptionalInt.of(tcpPort), interval, timeout, rise, fall, fastInterval, address);
    }

    /** Returns false for the type {@code none}. */
    public boolean sendsProbes() {
        return !(check instanceof MonitorCheck.None);
    }

    /** Returns true if members report their weight to the probes. */
    public boolean readsWeight() {
        return check instanceof MonitorCheck.Http http
                && !http.expected().weightHeader().isEmpty();
    }

    /** Returns the address and port to probe: the member's address, with the monitor's port if it has one. */
    public MemberKey probeTarget(MemberKey member) {
        return port.isEmpty() ? member : new MemberKey(member.address(), port.getAsInt());
    }

    /** Returns the default fast interval: 200 ms, or the interval if that is shorter. */
    public static Duration fastIntervalDefault(Duration interval) {
        return interval.compareTo(FAST_DEFAULT) < 0 ? interval : FAST_DEFAULT;
    }

    private static void requireBetween(String field, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException("monitor %s %d ms is outside %d..%d ms"
                    .formatted(field, value.toMillis(), min.toMillis(), max.toMillis()));
        }
    }

    private static void requireCount(String field, int value) {
        if (value < 1 || value > COUNT_MAX) {
            throw new IllegalArgumentException("monitor %s %d is outside 1..%d".formatted(field, value, COUNT_MAX));
        }
    }
}
