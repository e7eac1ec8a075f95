package io.quorumlb.ovs.sourcenat.probe;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.Fins;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reopens the connections whose reset or FIN the member's socket has outlived. No switch checks sequence numbers, so a
 * stray segment closes the entries although both ends ignore it.
 *
 * <p>The member must respond to two probes. Its first response reaches the client, which resets a member that has
 * only missed the end. Silence leaves the connection as it is, because a firewall may discard the probes.
 */
final class LivenessChecks {
    /** Linux responds to two probes per second at most, and keeps the entries of a reset connection for 10 s. */
    private static final Duration INTERVAL = Duration.ofMillis(700);

    /** The number of responses that reopens a connection. */
    private static final int RESPONSES_NEEDED = 2;

    /** The probes for a member that never responds, as after most resets. */
    private static final int SILENT_PROBES_MAX = 2;

    /** The probes for a member that has responded. It ignores one that closely follows a delayed one, and any may be lost. */
    private static final int PROBES_MAX = 8;

    /** Limits the probes to 3,000 per second. Further resets and FINs are believed. */
    private static final int CHECKS_MAX = 2048;

    /** Short connections often end with a reset, so they get about 15 checks per second at most. */
    private static final int YOUNG_CHECKS_MAX = 32;

    private static final class Check {
        /** The check ends if the connection is in another state. */
        private final ConnectionState doubted;

        /** The connection as of the first probe; null before it. */
        private @Nullable NatConnection probed;

        private boolean responded;

        /** The probes whose time has passed, and those of them with a response. */
        private int probes;

        private int responses;

        Check(ConnectionState doubted) {
            this.doubted = doubted;
        }

        boolean concerns(NatConnection connection) {
            return connection.client().state() == doubted
                    && (probed == null
                            || (probed.hasTuplesOf(connection)
                                    && probed.client().stamp()
                                            == connection.client().stamp()));
        }

        void nextRound(NatConnection connection) {
            if (probed != null) {
                probes++;
                responses += responded ? 1 : 0;
            }
            probed = connection;
            responded = false;
        }

        boolean hasFailed() {
            return probes == (responses == 0 ? SILENT_PROBES_MAX : PROBES_MAX);
        }
    }

    private final NatContext context;
    private final Announcer announcer;

    /** Invariant: {@link #rounds} has the same requests between two steps. */
    private final Map<Tuple, Check> checks = new HashMap<>();

    private final Deadlines rounds = new Deadlines(INTERVAL);

    LivenessChecks(NatContext context, Announcer announcer) {
        this.context = context;
        this.announcer = announcer;
    }

    /** Checks a connection for as long as it stays in a state. */
    void start(Tuple request, ConnectionState doubted) {
        assert doubted.isClosed() || doubted == ConnectionState.MEMBER_CLOSED : doubted;
        Check running = checks.get(request);
        boolean room = checks.size() < (doubted.isCopied() ? CHECKS_MAX : YOUNG_CHECKS_MAX);
        if (running == null ? room : running.doubted != doubted) {
            checks.put(request, new Check(doubted));
            rounds.start(request, context.now());
        }
    }

    /** Notes a packet that only a live socket sends. */
    void onSignOfLife(Tuple request) {
        Check running = checks.get(request);
        if (running == null) {
            start(request, ConnectionState.CLOSED);
        } else {
            running.responded = true;
        }
    }

    void step() throws DatapathException {
        List<Tuple> due = rounds.takeDue(context.now());
        if (due.isEmpty()) {
            return;
        }
        Iterator<Optional<NatConnection>> found = context.table().byRequest(due).iterator();
        List<NatConnection> undecided = new ArrayList<>();
        List<NatConnection> alive = new ArrayList<>();
        for (Tuple request : due) {
            Check check = checks.remove(request);
            Optional<NatConnection> connection = found.next();
            if (check == null
                    || connection
                            .filter(check::concerns)
                            .filter(this::mayReopen)
                            .isEmpty()) {
                continue;
            }
            check.nextRound(connection.get());
            if (check.responses == RESPONSES_NEEDED) {
                alive.add(connection.get());
            } else if (!check.hasFailed()) {
                undecided.add(connection.get());
                checks.put(request, check);
                rounds.start(request, context.now());
            }
        }
        context.table().awaitResponses(undecided);
        context.bridge()
                .execute(undecided.stream()
                        .flatMap(connection -> context.scope().probeMember(connection, TcpHeader.ACK).stream())
                        .toList());
        reopen(alive);
    }

    /** Only the node that responds for the source address gets the member's packets. */
    private boolean mayReopen(NatConnection connection) {
        NatScope scope = context.scope();
        ClientSide client = connection.client();
        return client.member() != 0
                && scope.keeps(client)
                && (!client.state().isCopied()
                        || (scope.respondsFor(connection.reply().destination())
                                && !scope.isReset(scope.rules().resets(), scope.copy(connection, false))));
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
