package io.quorumlb.ovs.sourcenat.upkeep;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.MEMBER_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.REPORTING;

import io.quorumlb.ovs.connection.NatStatus.Unknown;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Finds the open connections that have no copy, at the start and after lost reports. Until it has, their number is unknown.
 * Unlike {@link RecoveryScan}, it does not wait for the {@link Announcer}, so the number is known during an overload.
 */
public final class BacklogScan extends Scan {
    /** A pause lasts at least this long, and as long as the last listing. */
    private static final long PAUSE_MIN = TimeUnit.SECONDS.toNanos(2);

    private final Announcer announcer;

    /** The cause of the next listing; empty if none is needed. */
    private Optional<Unknown> pending = Optional.of(Unknown.STARTING);

    /** The cause of the running or the last listing. */
    private Unknown cause = Unknown.STARTING;

    /** From this time on, the announcer has copied or counts all connections that the last listing has given it. */
    private long settledAt;

    /** The listed connections for which the announcer had no room. Invariant: not negative. */
    private long unqueued;

    /** The same for the running listing. */
    private long counting;

    private long startedAt;
    private long nextAt;

    public BacklogScan(NatContext context, Announcer announcer) {
        super(context);
        this.announcer = announcer;
        nextAt = context.now();
        settledAt = nextAt;
    }

    /** Returns true for a connection whose report would have caused its first copy. */
    static boolean awaitsCopy(ClientSide client) {
        return client.state() == ConnectionState.YOUNG
                && (client.isTcp() || client.is(CARRIED) || !client.is(REPORTING));
    }

    public void onLoss() {
        pending = pending.or(() -> Optional.of(Unknown.LOST_REPORTS));
    }

    /** Returns the reason why there may be more connections without a copy than are counted, if there is one. */
    public Optional<Unknown> unknown() {
        return pending.or(() -> Optional.of(cause).filter(_ -> isRunning() || context.now() - settledAt < 0));
    }

    /** Returns the connections without a copy that the announcer does not know. */
    public long unqueued() {
        return Math.max(unqueued, counting);
    }

    /** Handles batches for some time. One batch per step would take about as long as the copies of its connections. */
    public void hurry(long nanos) throws DatapathException {
        long end = context.now() + nanos;
        boolean more = true;
        while (more && context.now() - end < 0) {
            more = step();
        }
    }

    @Override
    protected Optional<NatTable.Listing> start() throws DatapathException {
        if (pending.isEmpty() || context.now() - nextAt < 0) {
            return Optional.empty();
        }
        cause = pending.get();
        pending = Optional.empty();
        startedAt = context.now();
        counting = 0;
        // The filter must exclude the many short connections that have closed. RecoveryScan finds the half-closed ones.
        return Optional.of(context.table().list(0, COPIED | MEMBER_FIN));
    }

    @Override
    protected void visit(List<ClientSide> batch) {
        for (ClientSide client : batch) {
            if (awaitsCopy(client) && !announcer.isWaiting(client.request())) {
                announcer.checkLater(client);
                if (announcer.isWaiting(client.request())) {
                    unqueued = Math.max(0, unqueued - 1);
                    settledAt = context.now() + Announcer.UNPROTECTED_AFTER;
                } else {
                    counting++;
                }
            }
        }
    }

    @Override
    protected void finish() {
        unqueued = counting;
        nextAt = context.now() + Math.max(PAUSE_MIN, context.now() - startedAt);
    }
}
