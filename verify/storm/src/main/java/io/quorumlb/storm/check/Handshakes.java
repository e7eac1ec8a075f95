package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HashFields;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.storm.check.Service.Settings;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Transport;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Which of a listener's failed handshakes another member had to accept: docs/configuration/source-nat.md#retries. */
final class Handshakes {
    private static final int ATTEMPTS_DEFAULT = 3;

    /** The client repeats its SYN after 1 s, and the trials follow within the next. */
    private static final long CONNECT_TIMEOUT_MIN = 2 * SECOND;

    /** The node may lack its controller or the flows that divert a handshake to it, or be filling its table. */
    private static final Set<Kind> NO_RETRIES = EnumSet.of(
            Kind.KILL_CONTROLLER,
            Kind.FILL_DISK,
            Kind.CLOCK_STEP,
            Kind.PAUSE_NODE,
            Kind.UNPLUG_NODE,
            Kind.RESTART_OVS,
            Kind.WIPE_FLOWS,
            Kind.TAMPER_FLOW,
            Kind.REBOOT_NODE,
            Kind.ADD_NODE,
            Kind.REPLACE_NODE,
            Kind.REMOVE_NODE);

    private final Run run;
    private final Service service;
    private final MemberFaults members;
    private final TrafficPaths paths;

    Handshakes(Service service, MemberFaults members, TrafficPaths paths, Run run) {
        this.run = run;
        this.service = service;
        this.members = members;
        this.paths = paths;
    }

    /**
     * Returns true if a connection has failed in its handshake during a member's fault, although a retry would have
     * reached a working member.
     *
     * @param causes all that may fail the listener's new connections
     */
    boolean missedRetry(Connection connection, List<Cause> causes) {
        if (!failedInHandshake(connection)) {
            return false;
        }
        var life = new Span(connection.at(), connection.end());
        List<Cause> met = causes.stream()
                .filter(cause -> cause.span().overlaps(life.widen(0, SECOND / 10)))
                .toList();
        // A cause without a host may have stopped the repeated SYN.
        if (met.isEmpty() || met.stream().anyMatch(cause -> cause.host().isEmpty()) || mayLackController(life)) {
            return false;
        }
        long failed = met.stream().map(Cause::host).distinct().count();
        List<Settings> versions = service.during(life);
        return versions.stream().allMatch(settings -> failed < attempts(settings)) && hasWorkingMember(versions, life);
    }

    /** A reset can only follow a SYN-ACK, even if the client has not seen its connection open. */
    static boolean failedInHandshake(Connection connection) {
        return connection.transport() == Transport.TCP
                && connection.established().isEmpty()
                && switch (connection.outcome()) {
                    case REFUSED, UNREACHABLE -> true;
                    case TIMEOUT -> connection.end() - connection.at() >= CONNECT_TIMEOUT_MIN;
                    case OK, RESET, CLOSED, MOVED -> false;
                };
    }

    private boolean mayLackController(Span time) {
        return run.nodes.of(NO_RETRIES).stream()
                .anyMatch(fault ->
                        fault.span().widen(0, Bounds.TOLERANCE).overlaps(time) && paths.carriesNew(fault.node(), time));
    }

    private static int attempts(Settings settings) {
        boolean hashesPorts = settings.listener()
                .filter(listener -> listener.getHash() == HashFields.HASH_FIELDS_UNSPECIFIED
                        || listener.getHash() == HashFields.HASH_FIELDS_FIVE_TUPLE)
                .isPresent();
        return hashesPorts
                ? settings.pools().stream().mapToInt(Handshakes::attempts).min().orElse(1)
                : 1;
    }

    private static int attempts(Pool pool) {
        if (Service.mode(pool) != Forwarding.FORWARDING_SOURCE_NAT
                || pool.getSinglePrimary()
                || pool.getAffinityTimeoutMillis() > 0) {
            return 1;
        }
        return pool.getConnectAttempts() == 0 ? ATTEMPTS_DEFAULT : pool.getConnectAttempts();
    }

    /** Returns true if a member without a fault was certainly in every switch's table. A fallback pool's members are not. */
    private boolean hasWorkingMember(List<Settings> versions, Span time) {
        return !members.isDamped(time)
                && versions.stream()
                        .flatMap(settings -> settings.present().stream())
                        .filter(host -> service.exists(host) && !time.overlapsAny(members.ineligible(host)))
                        .anyMatch(host -> versions.stream()
                                .allMatch(settings -> settings.accepting()
                                        .getOrDefault(
                                                settings.pools().getFirst().getName(), Set.of())
                                        .contains(host)));
    }
}
