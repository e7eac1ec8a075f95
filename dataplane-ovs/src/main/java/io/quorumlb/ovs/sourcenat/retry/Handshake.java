package io.quorumlb.ovs.sourcenat.retry;

import io.quorumlb.net.RoundTrip;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.pipeline.sourcenat.RetryActions.Route;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A handshake that its first member has refused or left unanswered. Times are those of the monotonic clock. */
final class Handshake {
    /** The SYN to one member. Without a response, it is unanswered so far. */
    static final class Attempt {
        final Handshake handshake;
        final Route route;
        final long startedAt;

        @Nullable
        MemberResponse response;

        private Attempt(Handshake handshake, Route route, long startedAt) {
            this.handshake = handshake;
            this.route = route;
            this.startedAt = startedAt;
        }

        boolean isRefused() {
            return response != null && !response.accepted();
        }

        boolean isAccepted() {
            return response != null && response.accepted();
        }
    }

    final Tuple request;

    /** The client's initial sequence number. */
    int sequence;

    /** The switch has made the first one. The others are the controller's trials. */
    final List<Attempt> attempts = new ArrayList<>();

    /** The client's latest SYN; null while only a refusal is known. */
    @Nullable
    ReportedPacket syn;

    /** The earliest time at which that SYN can have arrived. */
    long synAt;

    long nextTrialAt;
    long expiresAt;

    /** True once the handshake is decided or abandoned. It then stays only to reset late members. */
    boolean finished;

    /** True if the client has got a refusal. */
    boolean refused;

    /** The attempt that has got the connection. */
    @Nullable
    Attempt winner;

    Handshake(Tuple request, int sequence) {
        this.request = request;
        this.sequence = sequence;
    }

    Attempt add(Route route, long now) {
        var attempt = new Attempt(this, route, now);
        attempts.add(attempt);
        return attempt;
    }

    Attempt first() {
        return attempts.getFirst();
    }

    List<Attempt> trials() {
        return attempts.subList(1, attempts.size());
    }

    List<Integer> triedMembers() {
        return attempts.stream().map(attempt -> attempt.route.member()).toList();
    }

    Optional<Attempt> acceptedTrial() {
        return trials().stream().filter(Attempt::isAccepted).findFirst();
    }

    /** Returns the first member's refusal. Only that one is addressed to the client. */
    Optional<IncomingFrame> refusal() {
        return Optional.ofNullable(first().response)
                .filter(response -> !response.accepted())
                .map(MemberResponse::packet);
    }

    /** Returns true if each attempt is refused, or has been silent for longer than any round trip. */
    boolean isHopeless(long now) {
        return attempts.stream()
                .allMatch(attempt -> attempt.isRefused() || now - attempt.startedAt >= RoundTrip.MAX.toNanos());
    }

    /** Returns true if a trial has got the connection. */
    boolean hasMoved() {
        return winner != null && attempts.indexOf(winner) > 0;
    }
}
