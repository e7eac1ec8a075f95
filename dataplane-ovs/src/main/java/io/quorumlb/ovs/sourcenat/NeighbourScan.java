package io.quorumlb.ovs.sourcenat;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.NatTable.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Gives the connections of clients their new MAC address, for the case that the member sends next. */
final class NeighbourScan extends Scan {
    private static final int PENDING_MAX = 1024;
    private static final long PAUSE_MIN = TimeUnit.SECONDS.toNanos(1);

    /** A pause is this many times as long as the last listing, because any host on the link can cause one. */
    private static final int PAUSE_PER_LISTING_TIME = 10;

    private Map<IpAddress, MacAddress> pending = new HashMap<>();
    private Map<IpAddress, MacAddress> running = Map.of();
    private long startedAt;
    private long nextAt;

    NeighbourScan(NatContext context) {
        super(context);
        nextAt = context.now();
    }

    void onMoved(IpAddress address, MacAddress mac) {
        if (pending.size() < PENDING_MAX || pending.containsKey(address)) {
            pending.put(address, mac);
        }
    }

    @Override
    Optional<NatTable.Listing> start() throws DatapathException {
        if (pending.isEmpty() || context.now() - nextAt < 0) {
            return Optional.empty();
        }
        running = pending;
        pending = new HashMap<>();
        startedAt = context.now();
        return Optional.of(context.table().list(0, 0));
    }

    @Override
    void visit(List<ClientSide> batch) throws DatapathException {
        List<Change> changes = new ArrayList<>();
        for (ClientSide client : batch) {
            MacAddress mac = running.get(client.request().source());
            if (mac != null && !mac.equals(client.sender()) && !client.is(CLOSED)) {
                changes.add(new Change(client, client.sentBy(mac, client.port())));
            }
        }
        context.table().update(changes);
    }

    @Override
    void finish() {
        nextAt = context.now() + Math.max(PAUSE_MIN, (context.now() - startedAt) * PAUSE_PER_LISTING_TIME);
    }
}
