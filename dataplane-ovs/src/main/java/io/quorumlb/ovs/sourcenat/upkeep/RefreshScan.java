package io.quorumlb.ovs.sourcenat.upkeep;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.OPENED_HERE;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.REPORTING;

import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.connection.Sweep;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.copy.PeerQueue;
import io.quorumlb.ovs.sourcenat.count.ConnectionCounts;
import io.quorumlb.ovs.sourcenat.log.ConnectionRecorder;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Lists the copied connections periodically. It counts them, and clears {@code CARRIED} before their copies expire: the
 * next packet then reports the connection again. A silent connection causes no further copy.
 */
public final class RefreshScan extends Scan {
    private static final long PERIOD_MIN = TimeUnit.SECONDS.toNanos(10);
    private static final long PERIOD_MAX = TimeUnit.MINUTES.toNanos(5);
    private static final long UDP_PERIOD = Sweep.URGENT_PERIOD.toNanos();

    /** Leaves time for one refresh to fail. */
    private static final long TCP_PERIOD = Sweep.TCP_REFRESH.toNanos() * 2 / 5;

    /** A period is this many times the listing's own time, which therefore takes 4 % of a core at most. */
    private static final int PERIOD_PER_LISTING_TIME = 25;

    /** Limits the refreshes to 5,000 per second. */
    private static final long NANOS_PER_REFRESH = 200_000;

    private final Announcer announcer;
    private final Map<String, PeerQueue> peers;
    private final ConnectionCounts open;
    private final ConnectionRecorder recorder;
    private final SortedMap<EntryCounts.Key, Long> counting = new TreeMap<>();
    private EntryCounts counts = EntryCounts.NONE;
    private long ownCounting;
    private long own;
    private long listed;
    private boolean changed = true;
    private boolean hasUdp;
    private boolean refreshesTcp;
    private long startedAt;
    private long nextAt;
    private long tcpAt;
    private long resumeAt;

    public RefreshScan(
            NatContext context,
            Announcer announcer,
            Map<String, PeerQueue> peers,
            ConnectionCounts open,
            ConnectionRecorder recorder) {
        super(context);
        this.open = open;
        this.recorder = recorder;
        this.announcer = announcer;
        this.peers = peers;
        startedAt = context.now();
        nextAt = startedAt;
        resumeAt = startedAt;
        tcpAt = startedAt + TCP_PERIOD;
    }

    /** Notes that the table may have a new copied connection. */
    public void onCopy(NatCopy copy) {
        changed = true;
        if (copy.request().protocol() == Tuple.UDP && nextAt - context.now() > UDP_PERIOD) {
            nextAt = context.now() + UDP_PERIOD;
        }
    }

    public EntryCounts counts() {
        return counts;
    }

    /** Returns the number of open connections that this node has opened. */
    public long own() {
        return own;
    }

    @Override
    protected Optional<NatTable.Listing> start() throws DatapathException {
        if (context.now() - nextAt < 0 || (listed == 0 && !changed)) {
            return Optional.empty();
        }
        startedAt = context.now();
        refreshesTcp = startedAt - tcpAt >= 0;
        changed = false;
        hasUdp = false;
        listed = 0;
        ownCounting = 0;
        counting.replaceAll((_, _) -> 0L);
        peers.values().forEach(PeerQueue::startRecount);
        open.startListing();
        recorder.startListing();
        return Optional.of(context.table().list(COPIED, COPIED));
    }

    @Override
    protected boolean hasRoom() {
        return context.now() - resumeAt >= 0;
    }

    @Override
    protected void visit(List<ClientSide> batch) throws DatapathException {
        List<Change> changes = new ArrayList<>();
        listed += batch.size();
        open.onListed(batch);
        for (ClientSide client : batch) {
            // The previous controller may have had a later clock.
            context.observeStamp(client.stamp());
            if (client.state().isClosed()) {
                continue;
            }
            count(client);
            hasUdp |= !client.isTcp();
            if (client.is(CARRIED) && (refreshesTcp || !client.isTcp())) {
                changes.add(new Change(client, client.marked(0, CARRIED)));
                if (!client.is(REPORTING)) {
                    announcer.checkNow(client.request());
                }
            }
        }
        recorder.onListed(batch);
        context.table().update(changes);
        resumeAt = context.now() + changes.size() * NANOS_PER_REFRESH;
    }

    private void count(ClientSide client) {
        int pool = context.scope().poolOf(client.member());
        counting.merge(new EntryCounts.Key(pool, client.isTcp() ? Protocol.TCP : Protocol.UDP), 1L, Long::sum);
        if (client.is(OPENED_HERE)) {
            ownCounting++;
            peers.values().forEach(peer -> peer.recount(client.stamp()));
        }
    }

    @Override
    protected void finish() {
        counts = new EntryCounts(listed, counting);
        own = ownCounting;
        open.finishListing();
        recorder.finishListing();
        peers.values().forEach(PeerQueue::finishRecount);
        if (refreshesTcp) {
            tcpAt = startedAt + TCP_PERIOD;
        }
        // The listing has paused for about as long as it has worked.
        long period = (context.now() - startedAt) / 2 * PERIOD_PER_LISTING_TIME;
        nextAt = startedAt + Math.clamp(period, PERIOD_MIN, hasUdp ? UDP_PERIOD : PERIOD_MAX);
    }
}
