package io.quorumlb.ovs.sourcenat.probe;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;

import io.quorumlb.ovs.connection.Sweep;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Finds the lasting TCP connections whose end no controller has seen. Any probe can harm a connection behind some firewall,
 * so one is checked only after a silence that exceeds its idle timeout.
 *
 * <p>Only the node that responds for the source address can check it. The other nodes send their copy again, in case that
 * node no longer has the connection, or knows its end.
 */
final class ProbeScan extends Scan {
    private static final long PERIOD = TimeUnit.SECONDS.toNanos(640);

    /** A pause is this many times as long as the last listing, so that a peer that keeps restarting causes few copies. */
    private static final int PAUSE_PER_LISTING_TIME = 2;

    /** Limits the copies to 1,000 per second. */
    private static final long NANOS_PER_CONNECTION = 1_000_000;

    private final Announcer.Sink peers;
    private final HalfClosed halfClosed;
    private final LivenessChecks checks;
    private IdlePeriod period;
    private long periodStartedAt;

    /** Whether the running listing checks the idle connections, and then starts another period. */
    private boolean endsPeriod;

    /** The first listing only finds the half-closed connections. The peer queues send the copies then. */
    private boolean first = true;

    private boolean peerReturned;
    private boolean sendsCopies;
    private long startedAt;
    private long nextAt;
    private long resumeAt;

    ProbeScan(NatContext context, Announcer.Sink peers, HalfClosed halfClosed, LivenessChecks checks) {
        super(context);
        this.peers = peers;
        this.halfClosed = halfClosed;
        this.checks = checks;
        period = new IdlePeriod(context.stamp());
        startedAt = context.now();
        periodStartedAt = startedAt;
        nextAt = startedAt;
        resumeAt = startedAt;
    }

    void onPeerReturned() {
        peerReturned = true;
    }

    void onCopy(NatCopy copy) {
        period.onCopy(copy);
    }

    @Override
    protected Optional<NatTable.Listing> start() throws DatapathException {
        long now = context.now();
        sendsCopies = peerReturned || now - startedAt >= PERIOD;
        if (now - nextAt < 0 || !(first || sendsCopies)) {
            return Optional.empty();
        }
        first = false;
        peerReturned = false;
        startedAt = now;
        // The timeout is the idle timeout plus TCP_REFRESH. A client that sends causes two copies in the latter.
        Duration silence = context.scope().rules().timeouts().tcp().minus(Sweep.TCP_REFRESH.dividedBy(2));
        endsPeriod = now - periodStartedAt >= silence.toNanos();
        return Optional.of(context.table().list(COPIED, COPIED));
    }

    @Override
    protected boolean hasRoom() {
        return context.now() - resumeAt >= 0 && (!endsPeriod || checks.hasRoom());
    }

    @Override
    protected void visit(List<ClientSide> batch) throws DatapathException {
        NatScope scope = context.scope();
        List<ClientSide> due = new ArrayList<>();
        for (ClientSide client : batch) {
            if (client.state() == ConnectionState.MEMBER_CLOSED) {
                halfClosed.onListed(client);
            }
            if (sendsCopies
                    && client.isTcp()
                    && client.state().isLasting()
                    && client.member() != 0
                    && scope.keeps(client)) {
                due.add(client);
            }
        }
        for (NatConnection connection :
                context.table().complete(due).stream().flatMap(Optional::stream).toList()) {
            ClientSide client = connection.client();
            if (!scope.respondsFor(connection.reply().destination())) {
                peers.add(scope.copy(connection, false), false, false);
            } else if (endsPeriod && period.wasIdle(client)) {
                checks.start(client.request(), client.state());
            }
        }
        resumeAt = context.now() + due.size() * NANOS_PER_CONNECTION;
    }

    @Override
    protected void finish() {
        nextAt = resumeAt + Math.min(PERIOD, (resumeAt - startedAt) * PAUSE_PER_LISTING_TIME);
        if (endsPeriod) {
            period = new IdlePeriod(context.stamp());
            periodStartedAt = context.now();
        }
    }
}
