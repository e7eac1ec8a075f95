package io.quorumlb.ovs.sourcenat.affinity;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.REPORTING;

import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the clients whose lasting connections have carried a packet, once per refresh interval of a pool with a lease. It
 * clears {@code CARRIED}, so that the next listing finds only newer packets.
 */
public final class ActivityScan extends Scan {
    /** Limits the listing to 10,000 connections per second, each of which is then reported and copied again. */
    private static final long NANOS_PER_CONNECTION = 100_000;

    private final ClientRecorder recorder;
    private final Announcer announcer;
    private final Set<PoolClients> pools = new LinkedHashSet<>();
    private long startedAt;
    private long resumeAt;

    public ActivityScan(NatContext context, ClientRecorder recorder, Announcer announcer) {
        super(context);
        this.recorder = recorder;
        this.announcer = announcer;
        resumeAt = context.now();
    }

    @Override
    protected Optional<NatTable.Listing> start() throws DatapathException {
        recorder.pools().stream().filter(PoolClients::needsScan).forEach(pools::add);
        startedAt = context.now();
        return pools.isEmpty()
                ? Optional.empty()
                : Optional.of(context.table().list(COPIED | CARRIED, COPIED | CARRIED));
    }

    @Override
    protected boolean hasRoom() {
        return context.now() - resumeAt >= 0;
    }

    @Override
    protected void visit(List<ClientSide> batch) throws DatapathException {
        List<Change> changes = new ArrayList<>();
        for (ClientSide connection : batch) {
            // A closed connection has reported its last packet.
            if (!connection.state().isClosed()
                    && recorder.poolOf(connection).filter(pools::contains).isPresent()) {
                recorder.onReport(connection);
                changes.add(new Change(connection, connection.marked(0, CARRIED)));
                if (!connection.is(REPORTING)) {
                    announcer.checkNow(connection.request());
                }
            }
        }
        context.table().update(changes);
        resumeAt = context.now() + changes.size() * NANOS_PER_CONNECTION;
    }

    @Override
    protected void finish() {
        pools.forEach(pool -> pool.onScanned(startedAt));
        pools.clear();
    }
}
