package io.quorumlb.ovs.sourcenat.probe;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.MEMBER_FIN;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.probe.SocketCheck.Verdict;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.Fins;
import io.quorumlb.ovs.sourcenat.table.Hop;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@linkplain SocketCheck checks} of the connections in doubt, and applies their verdicts. The flows pass each
 * response to the controller without changing the connection's state, so a check without a verdict changes nothing.
 */
final class LivenessChecks {
    /** Linux responds to two probes per second at most, and keeps the entries of a reset connection for 10 s. */
    private static final Duration INTERVAL = Duration.ofMillis(700);

    /** The first ACK of a closed connection reaches the client, which resets a member that has only missed the end. */
    private static final int ACKS_TO_REOPEN = 2;

    /** Limits the probes to 3,000 per second. Further resets and FINs are believed. */
    private static final int CHECKS_MAX = 2048;

    /** Short connections often end with a reset, so they get about 20 checks per second at most. */
    private static final int YOUNG_CHECKS_MAX = 32;

    private static final class Check {
        /** The check ends if the connection is in another state. */
        private final ConnectionState doubted;

        private final SocketCheck socket;

        /** The connection as of the first probe; null before it. */
        private @Nullable NatConnection probed;

        Check(ConnectionState doubted) {
            this.doubted = doubted;
            socket = new SocketCheck(doubted.isClosed() ? ACKS_TO_REOPEN : 1);
        }

        /** A client that sends needs no probe, because a member without the socket resets it. */
        boolean concerns(NatConnection connection) {
            ClientSide client = connection.client();
            return probed == null
                    ? client.state() == doubted && (doubted.isClosed() || !client.is(CARRIED))
                    : probed.hasTuplesOf(connection)
                            && probed.client().stamp() == client.stamp()
                            && (client.state() == doubted
                                    || (doubted.isLasting() && client.state().isLasting()));
        }
    }

    private final NatContext context;
    private final Announcer announcer;

    /** Invariant: between two steps, each request is either in {@link #rounds} or in {@link #decided}. */
    private final Map<Tuple, Check> checks = new HashMap<>();

    private final Deadlines rounds = new Deadlines(INTERVAL);
    private final Set<Tuple> decided = new LinkedHashSet<>();
    private final List<OutgoingFrame> output = new ArrayList<>();

    LivenessChecks(NatContext context, Announcer announcer) {
        this.context = context;
        this.announcer = announcer;
    }

    /** Returns true if a few hundred more checks leave room for those of resets, which cannot wait. */
    boolean hasRoom() {
        return checks.size() < CHECKS_MAX / 2;
    }

    boolean isChecking(Tuple request) {
        return checks.containsKey(request);
    }

    /** Checks a connection that is in a state. */
    void start(Tuple request, ConnectionState doubted) {
        assert !doubted.awaitsStamp() : doubted;
        Check running = checks.get(request);
        boolean room = checks.size() < (doubted.isCopied() ? CHECKS_MAX : YOUNG_CHECKS_MAX);
        if (running == null ? room : running.doubted != doubted && doubted.isClosed()) {
            checks.put(request, new Check(doubted));
            decided.remove(request);
            rounds.start(request, context.now());
        }
    }

    /** Notes the member's first packet after a probe, or data after both FINs. */
    void onPacket(ReportedPacket packet) {
        Tuple request = packet.original();
        TcpHeader tcp = packet.tcp();
        Check running = checks.get(request);
        if (running != null) {
            running.socket.onResponse(tcp, context.now());
            if (running.socket.hasStartedHandshake()) {
                rounds.cancel(request);
                decided.add(request);
            }
        } else if (!tcp.has(TcpHeader.RST | TcpHeader.SYN)) {
            start(request, ConnectionState.CLOSED);
        }
    }

    void step() throws DatapathException {
        List<Tuple> due = rounds.takeDue(context.now());
        due.addAll(decided);
        decided.clear();
        if (!due.isEmpty()) {
            new Round().run(due);
        }
        if (!output.isEmpty()) {
            context.bridge().execute(List.copyOf(output));
            output.clear();
        }
    }

    /** The next step of some checks. */
    private final class Round {
        private final NatScope scope = context.scope();
        private final List<NatConnection> pending = new ArrayList<>();
        private final List<NatConnection> reopened = new ArrayList<>();
        private final List<NatConnection> rewritten = new ArrayList<>();
        private final List<Change> closed = new ArrayList<>();

        void run(List<Tuple> due) throws DatapathException {
            Iterator<Optional<NatConnection>> found =
                    context.table().byRequest(due).iterator();
            List<Tuple> finished = new ArrayList<>();
            for (Tuple request : due) {
                Check check = Objects.requireNonNull(checks.get(request));
                Optional<NatConnection> connection =
                        found.next().filter(check::concerns).filter(LivenessChecks.this::isKept);
                if (connection.isPresent() && check.socket.awaitsResponse(context.now())) {
                    rounds.start(request, context.now());
                } else if (connection.isPresent()
                        && check.socket.verdict() == Verdict.PENDING
                        && getsResponses(connection.get())) {
                    probe(check, connection.get());
                } else {
                    connection.ifPresent(current -> conclude(check, current));
                    finished.add(request);
                }
            }
            context.table().awaitResponses(pending);
            context.table().update(closed);
            if (!rewritten.isEmpty()) {
                var _ = context.table().create(rewritten);
            }
            finished.forEach(checks::remove);
            reopen(reopened);
        }

        private boolean getsResponses(NatConnection connection) {
            return !connection.client().state().isCopied()
                    || scope.respondsFor(connection.reply().destination());
        }

        private void probe(Check check, NatConnection connection) {
            check.probed = Objects.requireNonNullElse(check.probed, connection);
            int flags = check.socket.nextProbe(context.now());
            sendToMember(connection, (hop, tuple) -> hop.probe(tuple, flags));
            pending.add(connection);
            rounds.start(connection.client().request(), context.now());
        }

        private void conclude(Check check, NatConnection connection) {
            ClientSide client = connection.client();
            Verdict verdict = check.socket.verdict();
            if (check.socket.hasStartedHandshake()) {
                sendToMember(connection, (hop, tuple) -> hop.reset(tuple, 1));
            }
            if (verdict == Verdict.ALIVE && client.state() == check.doubted && client.is(MEMBER_FIN)) {
                reopened.add(connection);
            } else if (client.state().isLasting() && verdict == Verdict.GONE) {
                closed.add(
                        new Change(client, client.with(Fins.BOTH).expiringIn(scope.closedSeconds(connection.reply()))));
                announcer.checkNow(client.request());
            } else if (client.state().isLasting() && !check.socket.wasAlwaysAcknowledged()) {
                // Conntrack believes a reset, and would soon expire the entries. Only a live socket extends their time.
                int before = Objects.requireNonNull(check.probed).client().secondsLeft();
                boolean live = verdict == Verdict.ALIVE || client.is(CARRIED);
                rewritten.add(connection.with(client.expiringIn(
                        Math.max(before, live ? scope.copy(connection, true).seconds() : 1))));
            }
        }

        private void sendToMember(NatConnection connection, BiFunction<Hop, Tuple, OutgoingFrame> segment) {
            scope.toMember(connection.client().member())
                    .ifPresent(hop ->
                            output.add(segment.apply(hop, connection.reply().reversed())));
        }
    }

    /** Returns false for a connection that the cluster ends. */
    private boolean isKept(NatConnection connection) {
        NatScope scope = context.scope();
        ClientSide client = connection.client();
        return client.member() != 0
                && scope.keeps(client)
                && !(client.state().isCopied() && scope.isReset(scope.rules().resets(), scope.copy(connection, false)));
    }

    /** No write removes a FIN. The connection starts again as a young one, whose later stamp replaces the copies. */
    private void reopen(List<NatConnection> alive) throws DatapathException {
        if (alive.isEmpty()) {
            return;
        }
        NatScope scope = context.scope();
        List<NatConnection> young = alive.stream()
                .map(connection -> connection.with(connection.client().marked(0, Fins.BOTH.bits())))
                .map(connection -> scope.connection(scope.copy(connection, true)))
                .map(connection -> connection.with(connection.client().marked(CARRIED, COPIED)))
                .toList();
        var _ = context.table().create(young);
        var _ = announcer.announce(young.stream().map(NatConnection::client).toList());
    }
}
