package io.quorumlb.service;

import io.quorumlb.proto.v1.HealthMonitor;
import java.util.List;
import java.util.Optional;

/** Finds the declarations in which the default port of a check, the service's lowest, is unlikely to be meant. */
public final class CheckedPort {
    private static final int HTTP = 80;
    private static final int HTTPS = 443;
    private static final int DNS = 53;

    private CheckedPort() {}

    /** Returns the message with which to reject a declaration that must name the port of its check. */
    public static Optional<String> ambiguity(PoolPorts declared) {
        HealthMonitor monitor = declared.pool().getMonitor();
        if (monitor.getPort() != 0
                || !declared.isUniform()
                || declared.hasOneTarget()
                || declared.key() != declared.shownPort()) {
            return Optional.empty();
        }
        List<ServicePort> ports = PortMap.written(declared.own());
        return doubt(monitor, ports)
                .map(better ->
                        "the check would run on the lowest port, %d, but port %d fits it better; name the members' port to check, such as %d"
                                .formatted(
                                        ports.getFirst().first(),
                                        better.first(),
                                        better.target() == 0 ? better.first() : better.target()));
    }

    /**
     * Returns a port that fits the check better than the lowest; empty if there is none.
     *
     * @param ports in ascending order, with several targets
     */
    static Optional<ServicePort> doubt(HealthMonitor monitor, List<ServicePort> ports) {
        int usual = switch (monitor.getType()) {
            case MONITOR_TYPE_HTTP, MONITOR_TYPE_UNSPECIFIED -> HTTP;
            case MONITOR_TYPE_HTTPS, MONITOR_TYPE_TLS, MONITOR_TYPE_GRPC -> HTTPS;
            case MONITOR_TYPE_DNS -> DNS;
            default -> 0;
        };
        // The ports below 80 are those of SSH, mail, DNS and the like.
        int lowest = ports.getFirst().first();
        boolean foreign = usual != 0 && usual != DNS && lowest < HTTP;
        return ports.stream()
                .skip(1)
                .filter(port -> port.first() == usual)
                .findFirst()
                .or(() -> ports.stream()
                        .filter(port -> foreign && port.first() >= HTTP)
                        .findFirst());
    }
}
