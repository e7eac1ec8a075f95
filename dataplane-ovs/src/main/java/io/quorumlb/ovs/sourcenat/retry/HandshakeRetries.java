package io.quorumlb.ovs.sourcenat.retry;

import io.quorumlb.net.RoundTrip;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout;
import io.quorumlb.ovs.pipeline.sourcenat.RetryActions.Route;
import io.quorumlb.ovs.pipeline.sourcenat.RetryFlows;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.log.ConnectionRecorder;
import io.quorumlb.ovs.sourcenat.retry.Handshake.Attempt;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's repeated SYN to further members, and gives the connection to the first that accepts it. The first
 * member stays in the race, so a slow pool loses no time. See {@code docs/internals/protocol/retries.md}.
 */
public final class HandshakeRetries {
    /** Beyond this many undecided handshakes, further ones pass as if they had one attempt. */
    static final int OPEN_MAX = 1 << 13;

    /** A nearby member that has only lost the first SYN responds to the second within this time. */
    private static final long FIRST_TRIAL = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long NEXT_TRIAL = TimeUnit.MILLISECONDS.toNanos(100);

    /** A client sends no further SYN for a second, so the entry that a packet has shown is still the current one. */
    private static final long CURRENT_FOR = TimeUnit.MILLISECONDS.toNanos(900);

    /** Covers a client's first three repetitions, which come after 1, 2 and 4 s more. */
    private static final long CLIENT_SILENCE_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Covers the round trip of a distant member. */
    private static final long LATE_RESPONSE_MAX = TimeUnit.SECONDS.toNanos(3);

    private record Timer(long at, long number, Handshake handshake) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            return at == other.at ? Long.compare(number, other.number) : Long.signum(at - other.at);
        }
    }

    private final NatContext context;
    private final RetryPackets packets;
    private final RetryReports reports;
    private final RetryLease lease;
    private final RecentResponses recent = new RecentResponses();
    private final Map<Tuple, Handshake> byRequest = new HashMap<>();
    private final Map<Tuple, Attempt> byRoute = new HashMap<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private RetryOrder order;
    private long timersSet;
    private int open;

    /** The earliest time at which a queued packet can have arrived. */
    private long queuedSince;

    public HandshakeRetries(NatContext context, ConnectionRecorder recorder) {
        this.context = context;
        packets = new RetryPackets(context);
        reports = new RetryReports(context, recorder);
        lease = new RetryLease(context.now());
        order = new RetryOrder(context.scope());
        queuedSince = context.now();
    }

    /** Applies new rules, which the context has already. */
    public void onChange() {
        order = new RetryOrder(context.scope());
    }

    /** Notes a time at which the queue of packet-ins was empty. */
    public void onQueueEmpty(long at) {
        queuedSince = at;
    }

    /** Handles a packet-in with one of the cookies of {@link RetryFlows}. */
    public void onPacket(IncomingFrame packet) throws DatapathException {
        lease.onPackets(1);
        if (packet.cookie() == RetryFlows.REPEATED_SYN) {
            Optional<ReportedPacket> syn = ReportedPacket.of(packet);
            if (syn.isPresent()) {
                onRepeatedSyn(syn.get());
            }
            return;
        }
        MemberResponse response = MemberResponse.of(
                        packet, context.scope().rules().intent().datapath())
                .orElse(null);
        if (packet.cookie() == RetryFlows.TRIAL_RESPONSE) {
            if (response != null) {
                onTrialResponse(response);
            }
        } else if (response == null) {
            packets.passOn(packet);
        } else {
            onWithheld(response, (int) packet.register(Field.REG2));
        }
    }

    /** Takes a released packet if it is the SYN that a refused handshake awaits. Any other ends the retries of its entry. */
    public boolean takeReleased(ReportedPacket packet) throws DatapathException {
        Handshake handshake = findOpen(packet.original());
        if (handshake == null) {
            return false;
        }
        boolean parked = (packet.frame().high(Field.CT_LABEL) & ClientSideLayout.LABEL_HIGH_PARKED) != 0;
        if (parked && isPlainSyn(packet) && (handshake.syn == null || isRepetition(handshake, packet))) {
            onSyn(handshake, packet);
            return true;
        }
        finish(handshake);
        return false;
    }

    /** A member may have passed a SYN's data to its application already. */
    private static boolean isPlainSyn(ReportedPacket packet) {
        return packet.tcp().has(TcpHeader.SYN)
                && TcpHeader.payloadLength(packet.frame().frame()) == 0;
    }

    private static boolean isRepetition(Handshake handshake, ReportedPacket syn) {
        return handshake.sequence == syn.tcp().sequence();
    }

    private void onRepeatedSyn(ReportedPacket syn) throws DatapathException {
        ClientSide client = syn.clientSide(syn.tuple(), 0);
        Handshake handshake = findOpen(client.request());
        if (handshake != null
                && (!isRepetition(handshake, syn) || handshake.first().route.member() != client.member())) {
            finish(handshake);
            handshake = null;
        }
        if (handshake == null && isPlainSyn(syn)) {
            handshake = order.taken(client.request(), client.member())
                    // The switch may have given the first member another inner port.
                    .map(route -> new Route(route.member(), syn.tuple(), route.port(), route.slot()))
                    .filter(route -> !order.remaining(client.request(), List.of(route.member()))
                            .isEmpty())
                    .flatMap(route -> start(client.request(), syn.tcp().sequence(), route))
                    .orElse(null);
        }
        if (handshake != null) {
            onSyn(handshake, syn);
        }
    }

    private void onSyn(Handshake handshake, ReportedPacket syn) throws DatapathException {
        long now = context.now();
        if (handshake.syn == null) {
            Attempt first = handshake.first();
            handshake.sequence = syn.tcp().sequence();
            handshake.nextTrialAt = first.isRefused() ? now : now + FIRST_TRIAL + recent.patience(first.route, now);
            schedule(handshake, handshake.nextTrialAt);
        }
        handshake.syn = syn;
        handshake.synAt = queuedSince;
        expireIn(handshake, CLIENT_SILENCE_MAX);
        handshake.trials().stream()
                .filter(trial -> trial.response == null)
                .forEach(trial -> packets.sendTrial(syn, trial.route));
        advance(handshake);
    }

    private void onWithheld(MemberResponse response, int member) throws DatapathException {
        Handshake known = byRequest.get(response.asked());
        boolean ofFirst = known != null && known.first().route.member() == member;
        if (known != null && ofFirst && known.hasMoved() && known.sequence == response.sequence()) {
            onLateResponse(known.first(), response);
            return;
        }
        if (known != null && known.refused && known.sequence == response.sequence() && !response.accepted()) {
            // Windows repeats a refused SYN several times, and waits for a response to the last.
            packets.passOn(response.packet());
            expireIn(known, LATE_RESPONSE_MAX);
            return;
        }
        Handshake handshake = findOpen(response.asked());
        if (handshake != null && !ofFirst) {
            finish(handshake);
            handshake = null;
        }
        if (!response.accepted()) {
            onRefusal(response, member, Optional.ofNullable(handshake));
            return;
        }
        packets.passOn(response.packet());
        if (handshake != null) {
            note(handshake.first(), response);
            decide(handshake, Optional.of(handshake.first()));
        }
    }

    private void onRefusal(MemberResponse refusal, int member, Optional<Handshake> known) throws DatapathException {
        Tuple request = refusal.asked();
        Optional<Handshake> handshake = context.table().isAnswered(request)
                ? Optional.empty()
                : known.or(
                        () -> order.taken(request, member).flatMap(route -> start(request, refusal.sequence(), route)));
        if (handshake.isEmpty()) {
            packets.passOn(refusal.packet());
            return;
        }
        onFirstRefused(handshake.get(), refusal);
    }

    private void onFirstRefused(Handshake handshake, MemberResponse refusal) throws DatapathException {
        long now = context.now();
        note(handshake.first(), refusal);
        if (handshake.syn == null
                && order.remaining(handshake.request, handshake.triedMembers()).stream()
                        .allMatch(route -> recent.isRefusing(route, now))) {
            refuse(handshake);
        } else if (now - queuedSince > CURRENT_FOR) {
            // The client's next SYN may have opened another entry. If not, that SYN causes another refusal.
            finish(handshake);
        } else {
            packets.park(refusal, handshake.first().route);
            handshake.nextTrialAt = now;
            advance(handshake);
        }
    }

    private void onTrialResponse(MemberResponse response) throws DatapathException {
        Attempt attempt = byRoute.get(response.asked());
        if (attempt == null || attempt.handshake.sequence != response.sequence()) {
            return;
        }
        Handshake handshake = attempt.handshake;
        if (handshake.finished) {
            onLateResponse(attempt, response);
        } else if (attempt.response == null && !attempt.equals(handshake.first())) {
            note(attempt, response);
            handshake.nextTrialAt = context.now();
            advance(handshake);
        }
    }

    private void onLateResponse(Attempt attempt, MemberResponse response) {
        // After an abandoned handshake the member may have got the same SYN through a new entry.
        if (response.accepted() && attempt.handshake.winner != null && !attempt.equals(attempt.handshake.winner)) {
            note(attempt, response);
            packets.reset(attempt.route, response.sequence());
        }
    }

    private void note(Attempt attempt, MemberResponse response) {
        long now = context.now();
        if (!response.accepted()) {
            recent.onRefused(attempt.route, now);
            if (!attempt.isRefused()) {
                reports.onRefused(attempt);
            }
        } else if (attempt.response == null) {
            recent.onAccepted(attempt.route, now - attempt.startedAt, now);
        }
        attempt.response = response;
    }

    /** Moves the connection to a member that has accepted it, starts the next trial, or refuses the client. */
    private void advance(Handshake handshake) throws DatapathException {
        ReportedPacket syn = handshake.syn;
        long now = context.now();
        Optional<Attempt> accepted = handshake.acceptedTrial();
        if (syn == null) {
            return;
        }
        if (accepted.isPresent()) {
            if (now - handshake.synAt <= CURRENT_FOR) {
                move(handshake, syn, accepted.get());
            }
            return;
        }
        if (now - handshake.nextTrialAt < 0) {
            return;
        }
        List<Route> routes = order.remaining(handshake.request, handshake.triedMembers());
        if (!routes.isEmpty()) {
            Route route = routes.getFirst();
            byRoute.put(route.asked(), handshake.add(route, now));
            packets.sendTrial(syn, route);
            handshake.nextTrialAt = now + NEXT_TRIAL + recent.patience(route, now);
            schedule(handshake, handshake.nextTrialAt);
            schedule(handshake, now + RoundTrip.MAX.toNanos());
            return;
        }
        if (handshake.refusal().isEmpty() || !handshake.isHopeless(now)) {
            return;
        }
        if (context.table().isAnswered(handshake.request)) {
            // A later SYN has opened the connection, perhaps through another node, and the entry is now that one's.
            decide(handshake, Optional.of(handshake.first()));
        } else {
            packets.deleteClientSide(handshake.request);
            refuse(handshake);
        }
    }

    private void refuse(Handshake handshake) {
        handshake.refusal().ifPresent(refusal -> {
            packets.passOn(refusal);
            handshake.refused = true;
        });
        decide(handshake, Optional.empty());
    }

    private void move(Handshake handshake, ReportedPacket syn, Attempt trial) throws DatapathException {
        if (context.table().isAnswered(handshake.request)) {
            decide(handshake, Optional.of(handshake.first()));
            return;
        }
        if (!order.isKept(handshake.request, trial.route)) {
            packets.reset(trial.route, handshake.sequence);
            finish(handshake);
            return;
        }
        packets.open(
                handshake.request,
                syn,
                trial.route,
                Objects.requireNonNull(trial.response).packet());
        decide(handshake, Optional.of(trial));
    }

    private void decide(Handshake handshake, Optional<Attempt> winner) {
        handshake.winner = winner.orElse(null);
        reports.onDecided(handshake);
        handshake.trials().stream()
                .filter(trial -> trial.isAccepted() && !trial.equals(handshake.winner))
                .forEach(trial -> packets.reset(trial.route, handshake.sequence));
        finish(handshake);
    }

    private Optional<Handshake> start(Tuple request, int sequence, Route route) {
        long now = context.now();
        if (open >= OPEN_MAX) {
            lease.pause(now);
            return Optional.empty();
        }
        var handshake = new Handshake(request, sequence);
        open++;
        byRequest.put(request, handshake);
        byRoute.put(route.asked(), handshake.add(route, now));
        expireIn(handshake, CLIENT_SILENCE_MAX);
        return Optional.of(handshake);
    }

    private @Nullable Handshake findOpen(Tuple request) {
        Handshake handshake = byRequest.get(request);
        return handshake == null || handshake.finished ? null : handshake;
    }

    private void finish(Handshake handshake) {
        handshake.finished = true;
        handshake.syn = null;
        open--;
        expireIn(handshake, LATE_RESPONSE_MAX);
    }

    private void expireIn(Handshake handshake, long nanos) {
        handshake.expiresAt = context.now() + nanos;
        schedule(handshake, handshake.expiresAt);
    }

    private void schedule(Handshake handshake, long at) {
        timers.add(new Timer(at, timersSet++, handshake));
    }

    /** Starts the trials that are due, and sends all packets so far. Returns the time until more is due. */
    public Optional<Duration> step() throws DatapathException {
        long now = context.now();
        while (!timers.isEmpty() && now - timers.element().at() >= 0) {
            onTimer(timers.remove().handshake(), now);
        }
        if (order.isInUse()) {
            lease.renew(now).ifPresent(packets::add);
        }
        flush();
        return Optional.ofNullable(timers.peek()).filter(_ -> open > 0).map(next -> Duration.ofNanos(next.at() - now));
    }

    /** Sends all packets so far. */
    public void flush() {
        packets.flush();
    }

    private void onTimer(Handshake handshake, long now) throws DatapathException {
        boolean expired = now - handshake.expiresAt >= 0;
        if (handshake.finished && expired) {
            byRequest.remove(handshake.request, handshake);
            handshake.attempts.forEach(attempt -> byRoute.remove(attempt.route.asked(), attempt));
        } else if (expired && context.table().isAnswered(handshake.request)) {
            decide(handshake, Optional.of(handshake.first()));
        } else if (expired) {
            // A client that has backed off this far is served sooner by a new connection.
            refuse(handshake);
        } else if (!handshake.finished) {
            advance(handshake);
        }
    }
}
