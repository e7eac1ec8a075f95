package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.monitor.HealthMonitor;
import java.time.Duration;
import java.util.OptionalInt;

/** Converts health monitors. Errors are reported as in {@link ModelCodec}. */
public final class MonitorCodec {
    private MonitorCodec() {}

    /** Returns the health monitor as a message, with durations truncated to milliseconds. */
    public static io.quorumlb.proto.v1.HealthMonitor toWire(HealthMonitor monitor) {
        return CheckCodec.toWire(monitor.check())
                .setPort(monitor.port().orElse(0))
                .setIntervalMillis(Math.toIntExact(monitor.interval().toMillis()))
                .setTimeoutMillis(Math.toIntExact(monitor.timeout().toMillis()))
                .setRise(monitor.rise())
                .setFall(monitor.fall())
                .setFastIntervalMillis(Math.toIntExact(monitor.fastInterval().toMillis()))
                .setAddress(WireEnums.PROBE_ADDRESS.toWire(monitor.address()))
                .build();
    }

    /**
     * Returns the health monitor of a message. An absent fast interval gets the default.
     *
     * @throws IllegalArgumentException naming the invalid field
     */
    public static HealthMonitor fromWire(io.quorumlb.proto.v1.HealthMonitor message) {
        Duration interval = Duration.ofMillis(Integer.toUnsignedLong(message.getIntervalMillis()));
        int port = WireField.number("monitor.port", message.getPort());
        return new HealthMonitor(
                CheckCodec.fromWire(message),
                port == 0 ? OptionalInt.empty() : OptionalInt.of(port),
                interval,
                Duration.ofMillis(Integer.toUnsignedLong(message.getTimeoutMillis())),
                WireField.number("monitor.rise", message.getRise()),
                WireField.number("monitor.fall", message.getFall()),
                message.getFastIntervalMillis() == 0
                        ? HealthMonitor.fastIntervalDefault(interval)
                        : Duration.ofMillis(Integer.toUnsignedLong(message.getFastIntervalMillis())),
                WireEnums.PROBE_ADDRESS.fromWire("monitor.address", message.getAddress()));
    }
}
