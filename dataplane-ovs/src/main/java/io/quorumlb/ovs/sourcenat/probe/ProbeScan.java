package io.quorumlb.ovs.sourcenat.probe;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Finds the lasting TCP connections whose end no controller has seen. A member without the socket responds to a probe with
 * a reset, which the flows report like any other. A live socket's ACK reaches the client, so probes are rare.
 *
 * <p>That reset only passes the node that responds for the source address. The other nodes therefore do not probe, but send
 * their copy again, in case that node no longer has the connection.
 */
final class ProbeScan extends Scan {
    private static final long PERIOD_MIN = TimeUnit.SECONDS.toNanos(30);

    /** A pause is this many times as long as the last listing, so that a controller that keeps restarting causes few probes. */
    private static final int PAUSE_PER_LISTING_TIME = 2;

    /** Limits the probes and copies to 1,000 per second. */
    private static final long NANOS_PER_CONNECTION = 1_000_000;

    /** 80 s, the age of the first probe. The next come at twice the age, because each one restarts a TIME_WAIT of 60 s. */
    private static final int FIRST_STAMPS = 80 * 8;

    /** 640 s, the longest time between two probes. */
    private static final int INTERVAL_STAMPS = 8 * FIRST_STAMPS;

    private static final int RESTORED_MAX = 1 << 12;
    private static final int RESTORED_AT_ONCE = 128;

    /** The connections that a listing looks at. */
    private enum Doubt {
        /** Those that have reached the age of a probe. */
        ROUTINE,
        /** All, because this controller has been away. Its peer queues send the copies. */
        OWN_ABSENCE,
        /** All, because another controller has been away. */
        PEER_ABSENCE
    }

    private final Announcer.Sink peers;
    private final HalfClosed halfClosed;
    private final LinkedHashSet<Tuple> restored = new LinkedHashSet<>();
    private Doubt pending = Doubt.OWN_ABSENCE;
    private Doubt running = Doubt.ROUTINE;

    /** The stamps at the start of the previous and of the latest listing. A probe between them is due. */
    private int from;

    private int until;
    private long startedAt;
    private long nextAt;
    private long resumeAt;

    ProbeScan(NatContext context, Announcer.Sink peers, HalfClosed halfClosed) {
        super(context);
        this.peers = peers;
        this.halfClosed = halfClosed;
        until = context.stamp();
        startedAt = context.now();
        nextAt = startedAt;
        resumeAt = startedAt;
    }

    void onPeerReturned() {
        pending = Doubt.PEER_ABSENCE;
    }

    /** Notes a connection of this node's source address that only a peer still had. */
    void onRestored(Tuple request) {
        if (restored.size() < RESTORED_MAX) {
            restored.add(request);
        } else if (pending == Doubt.ROUTINE) {
            pending = Doubt.OWN_ABSENCE;
        }
    }

    void probeRestored() throws DatapathException {
        if (!restored.isEmpty() && hasRoom()) {
            List<Tuple> requests = new ArrayList<>();
            while (!restored.isEmpty() && requests.size() < RESTORED_AT_ONCE) {
                requests.add(restored.removeFirst());
            }
            probe(context.table().byRequest(requests).stream()
                    .flatMap(Optional::stream)
                    .filter(connection -> isProbed(connection.client()))
                    .toList());
            resumeAt = context.now() + requests.size() * NANOS_PER_CONNECTION;
        }
    }

    @Override
    protected Optional<NatTable.Listing> start() throws DatapathException {
        if (context.now() - nextAt < 0 || (pending == Doubt.ROUTINE && context.now() - startedAt < PERIOD_MIN)) {
            return Optional.empty();
        }
        running = pending;
        pending = Doubt.ROUTINE;
        from = until;
        until = context.stamp();
        startedAt = context.now();
        return Optional.of(context.table().list(COPIED, COPIED));
    }

    @Override
    protected boolean hasRoom() {
        return context.now() - resumeAt >= 0;
    }

    @Override
    protected void visit(List<ClientSide> batch) throws DatapathException {
        List<ClientSide> due = new ArrayList<>();
        for (ClientSide client : batch) {
            if (client.state() == ConnectionState.MEMBER_CLOSED) {
                halfClosed.onListed(client);
            } else if (isProbed(client)
                    && (running != Doubt.ROUTINE || probesUntil(from, client) < probesUntil(until, client))) {
                due.add(client);
            }
        }
        NatScope scope = context.scope();
        List<NatConnection> own = new ArrayList<>();
        for (Optional<NatConnection> found : context.table().complete(due)) {
            if (found.isPresent() && scope.respondsFor(found.get().reply().destination())) {
                own.add(found.get());
            } else if (found.isPresent() && isSentAgain(found.get().client())) {
                peers.add(scope.copy(found.get(), false), false, false);
            }
        }
        probe(own);
        resumeAt = context.now() + due.size() * NANOS_PER_CONNECTION;
    }

    private boolean isProbed(ClientSide client) {
        return client.isTcp()
                && client.state().isLasting()
                && client.member() != 0
                && context.scope().keeps(client);
    }

    private boolean isSentAgain(ClientSide client) {
        return running == Doubt.PEER_ABSENCE
                || age(from, client) / INTERVAL_STAMPS < age(until, client) / INTERVAL_STAMPS;
    }

    private static int age(int stamp, ClientSide client) {
        return Math.max(0, stamp - client.stamp());
    }

    /** Returns the number of routine probes that a connection has had at a time. */
    private static int probesUntil(int stamp, ClientSide client) {
        int age = age(stamp, client);
        int doublings = Integer.SIZE - Integer.numberOfLeadingZeros(Math.min(age, INTERVAL_STAMPS - 1) / FIRST_STAMPS);
        return doublings + age / INTERVAL_STAMPS;
    }

    /**
     * A member that defers accepting a connection would respond to an ACK with a reset. A recent connection therefore gets
     * a SYN, which a member without the socket accepts, and the client then resets.
     */
    private void probe(List<NatConnection> connections) throws DatapathException {
        List<OutgoingFrame> probes = new ArrayList<>();
        for (NatConnection connection : connections) {
            int flags = probesUntil(context.stamp(), connection.client()) == 0 ? TcpHeader.SYN : TcpHeader.ACK;
            context.scope().probeMember(connection, flags).ifPresent(probes::add);
        }
        if (!probes.isEmpty()) {
            context.bridge().execute(probes);
        }
    }

    @Override
    protected void finish() {
        nextAt = resumeAt + (resumeAt - startedAt) * PAUSE_PER_LISTING_TIME;
    }
}
