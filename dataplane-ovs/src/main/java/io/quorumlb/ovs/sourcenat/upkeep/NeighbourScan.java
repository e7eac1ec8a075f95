package io.quorumlb.ovs.sourcenat.upkeep;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Gives the connections of clients their new MAC address, for the case that the member sends next. The host that has
 * moved may also be a router, which the connections of its clients name only by its previous MAC address.
 */
public final class NeighbourScan extends Scan {
    /** The number of moves that can wait for one listing. */
    public static final int PENDING_MAX = 16_384;

    private static final long PAUSE_MIN = TimeUnit.SECONDS.toNanos(1);

    /** A pause is this many times as long as the last listing, because any host on the link can cause one. */
    private static final int PAUSE_PER_LISTING_TIME = 10;

    /** A host's announcement, with the MAC address that it had before if that is known. */
    public record Move(IpAddress address, MacAddress mac, Optional<MacAddress> previous) {}

    /** The announcements that wait for a listing. Any thread may add to them. */
    private final BlockingQueue<Move> pending;

    private Map<IpAddress, MacAddress> clients = Map.of();
    private Map<MacAddress, MacAddress> routers = Map.of();
    private long startedAt;
    private long nextAt;

    public NeighbourScan(NatContext context, BlockingQueue<Move> pending) {
        super(context);
        this.pending = pending;
        nextAt = context.now();
    }

    @Override
    protected Optional<NatTable.Listing> start() throws DatapathException {
        if (pending.isEmpty() || context.now() - nextAt < 0) {
            return Optional.empty();
        }
        List<Move> moves = new ArrayList<>();
        pending.drainTo(moves);
        moves.removeIf(move -> context.scope().isClusterAddress(move.address()));
        if (moves.isEmpty()) {
            return Optional.empty();
        }
        clients = new HashMap<>();
        routers = new HashMap<>();
        // In reverse, so that each address leads to the last of several moves.
        for (Move move : moves.reversed()) {
            MacAddress last = clients.computeIfAbsent(move.address(), _ -> move.mac());
            move.previous().ifPresent(previous -> routers.putIfAbsent(previous, last));
        }
        startedAt = context.now();
        return Optional.of(context.table().list(0, 0));
    }

    @Override
    protected void visit(List<ClientSide> batch) throws DatapathException {
        List<Change> changes = new ArrayList<>();
        for (ClientSide client : batch) {
            IpAddress address = client.request().source();
            MacAddress router = routers.get(client.sender());
            MacAddress mac = router == null || context.scope().isInSegment(address)
                    ? clients.get(address)
                    : clients.getOrDefault(address, router);
            // The member may still be retransmitting its last response and its FIN to the former address.
            if (mac != null && !mac.equals(client.sender()) && client.state() != ConnectionState.CLOSED_YOUNG) {
                changes.add(new Change(client, client.sentBy(mac, client.port())));
            }
        }
        context.table().update(changes);
    }

    @Override
    protected void finish() {
        nextAt = context.now() + Math.max(PAUSE_MIN, (context.now() - startedAt) * PAUSE_PER_LISTING_TIME);
    }
}
