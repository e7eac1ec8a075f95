package io.quorumlb.service;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.StatusSeverity;
import io.quorumlb.proto.v1.StatusText;
import io.quorumlb.proto.v1.Suspicion;
import java.util.Locale;
import java.util.stream.Stream;

/** The state of a member in one pool as the web UI and lbctl show it, worst first. Being out on purpose is no fault. */
public enum MemberState {
    DOWN(StatusSeverity.STATUS_SEVERITY_ERROR),
    OUTGOING(StatusSeverity.STATUS_SEVERITY_WARNING),
    DELETED(StatusSeverity.STATUS_SEVERITY_WARNING),
    SUSPECT(StatusSeverity.STATUS_SEVERITY_WARNING),
    FULL(StatusSeverity.STATUS_SEVERITY_WARNING),
    OUT(StatusSeverity.STATUS_SEVERITY_NEUTRAL),
    DRAINED(StatusSeverity.STATUS_SEVERITY_NEUTRAL),
    SERVING(StatusSeverity.STATUS_SEVERITY_GOOD);

    private final StatusSeverity severity;

    MemberState(StatusSeverity severity) {
        this.severity = severity;
    }

    /** Returns the state of a member, without regard to its other ports. */
    public static MemberState of(MemberStatus status) {
        AdminState admin = status.getMember().getAdmin();
        long down = status.getObservationsList().stream()
                .filter(seen -> seen.getHealth() == Health.HEALTH_DOWN)
                .count();
        boolean failed = status.getEffectiveWeight() == 0 && down * 2 > status.getObservationsCount();
        if (admin == AdminState.ADMIN_STATE_RETIRED) {
            return !awaitsReplacement(status) ? DELETED : failed ? DOWN : OUTGOING;
        }
        if (status.getEffectiveWeight() == 0) {
            return admin == AdminState.ADMIN_STATE_DRAINED ? DRAINED : failed ? DOWN : OUT;
        }
        if (down > 0
                || status.getObservationsList().stream()
                        .anyMatch(seen -> seen.getSuspicion() == Suspicion.SUSPICION_SUSPECT)) {
            return SUSPECT;
        }
        return status.getBalance().getFull() ? FULL : SERVING;
    }

    /** Returns true if a deleted member takes new connections while it is healthy: it is outgoing and not drained. */
    public static boolean awaitsReplacement(MemberStatus status) {
        Member member = status.getMember();
        return status.getOutgoing() && !(member.hasCeiling() && member.getCeiling() == 0);
    }

    /**
     * Describes the traffic that a deleted member still has, and when it may be switched off; empty for other members.
     *
     * @param present the members that are not deleted, as far as they are known
     */
    public static String deletion(MemberStatus status, Stream<Member> present) {
        Member member = status.getMember();
        if (member.getAdmin() != AdminState.ADMIN_STATE_RETIRED) {
            return "";
        }
        String host = HostAndPort.parse(member.getAddress()).host();
        if (present.anyMatch(
                other -> HostAndPort.parse(other.getAddress()).host().equals(host))) {
            return "deleted, but its server is a member again; do not switch it off";
        }
        return awaitsReplacement(status)
                ? "deleted, but serves until its replacement does; do not switch it off yet"
                : "deleted; only its established connections continue; switch it off after 'lbctl member drain %s/%s --wait gone'"
                        .formatted(member.getPool(), member.getAddress());
    }

    /** Returns the name and the severity. */
    public StatusText display() {
        return StatusText.newBuilder()
                .setText(name().toLowerCase(Locale.ROOT))
                .setSeverity(severity)
                .build();
    }
}
