package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Transport;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Decides when the nodes must know that more than 5 % of a listener's handshakes fail: docs/operations/status.md#handshakes.
 * The history does not show a node's window, so the share must be excessive in every window that it may have.
 */
final class FailedShare {
    /** Three times the product's limit. A node first takes some failures for late SYN-ACKs. */
    static final int PERCENT = 15;

    private static final int FAILED_MIN = 6;

    /** A failure shows after two counting periods, one more that confirms it, and gossip. */
    private static final long LAG_MAX = 10 * SECOND;

    /** A window has 30 s, give or take a counting period. One with 300 handshakes may shrink to 6 s. */
    private static final long LENGTH_MAX = 34 * SECOND;

    private static final long QUIET_LENGTH_MIN = 26 * SECOND;
    private static final long BUSY_LENGTH_MIN = 4 * SECOND;
    private static final int BUSY_HANDSHAKES = 200;

    /** Any other disruption may lose SYNs before a node counts them, reset its counts or prolong its periods. */
    private static final Set<Kind> COUNTED = EnumSet.of(
            Kind.KILL_MEMBER,
            Kind.FLAP_MEMBER,
            Kind.PAUSE_MEMBER,
            Kind.HANG_MEMBER,
            Kind.LIMIT_MEMBER,
            Kind.UNPLUG_MEMBER,
            Kind.TRANSFER_LEADERSHIP,
            Kind.RENEW_CERTIFICATE,
            Kind.BACKUP);

    private final Run run;
    private final Causes causes;
    private final List<Connection> handshakes;
    private final List<Connection> failed;

    FailedShare(Run run, Causes causes) {
        this.run = run;
        this.causes = causes;
        handshakes = causes.service().connections.stream()
                .filter(connection -> connection.transport() == Transport.TCP)
                .toList();
        failed = handshakes.stream()
                .filter(Handshakes::failedInHandshake)
                .filter(connection -> !causes.service().mayExceedRate(Span.at(connection.at())))
                .toList();
    }

    /** Returns the failures that a status of this time must reflect; none if it may be {@code serving}. */
    List<Connection> evidentAt(long time) {
        Span reach = Span.at(time).widen(LAG_MAX + LENGTH_MAX, 0);
        List<Connection> failures = within(failed, reach);
        if (failures.size() < FAILED_MIN) {
            return List.of();
        }
        List<Connection> all = within(handshakes, reach);
        for (long lag = 0; lag <= LAG_MAX; lag += SECOND) {
            for (long length = BUSY_LENGTH_MIN; length <= LENGTH_MAX; length += SECOND) {
                Span window = Span.at(time - lag).widen(length, 0);
                int total = within(all, window).size();
                int lost = within(failures, window).size();
                if ((length >= QUIET_LENGTH_MIN || total >= BUSY_HANDSHAKES)
                        && (lost < FAILED_MIN || lost * 100 < total * PERCENT)) {
                    return List.of();
                }
            }
        }
        return isCounted(reach) ? failures : List.of();
    }

    private boolean isCounted(Span time) {
        return !causes.paths().moved(time)
                && run.episodes.stream()
                        .allMatch(episode -> COUNTED.contains(episode.kind())
                                || !episode.span().widen(0, Bounds.BEST_NODE).overlaps(time))
                && causes.service().during(time).stream().allMatch(FailedShare::hasShares);
    }

    private static boolean hasShares(Service.Settings settings) {
        return !settings.disabled()
                && settings.listener()
                        .filter(listener -> listener.getPort() != 0 && listener.getPortLast() <= listener.getPort())
                        .isPresent()
                && settings.pools().stream().allMatch(pool -> Service.mode(pool) == Forwarding.FORWARDING_SOURCE_NAT);
    }

    private static List<Connection> within(List<Connection> connections, Span time) {
        return connections.stream()
                .filter(connection -> time.contains(connection.at()))
                .toList();
    }
}
