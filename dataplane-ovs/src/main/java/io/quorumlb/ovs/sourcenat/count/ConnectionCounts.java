package io.quorumlb.ovs.sourcenat.count;

import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.connection.OpenConnections.Count;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.count.ConnectionLedger.Group;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;

/**
 * Counts the open connections without listing them. The copied ones are followed through {@link CountingTable}, and
 * {@link RefreshScan} corrects them for timeouts. The young ones are those that wait in the {@link Announcer}.
 */
public final class ConnectionCounts {
    private static final long PERIOD = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Count ONE_YOUNG = new Count(0, 0, 1);

    private final NatContext context;
    private final ConnectionLedger ledger;

    /** The requests of the lasting connections that do not count. The ledger may have dropped some already. */
    private final Set<Tuple> leftOut = new HashSet<>();

    private Optional<OpenConnections> open = Optional.empty();
    private boolean listed;
    private boolean outdated = true;
    private long version;
    private long nextAt;

    public ConnectionCounts(NatContext context) {
        this.context = context;
        ledger = new ConnectionLedger(context.now());
        nextAt = context.now();
    }

    /** Notes the current state of a connection. */
    void onSeen(NatConnection connection) {
        ClientSide client = connection.client();
        int listener = context.scope().listenerId(client.request());
        if (client.state().isLasting() && client.member() != 0 && listener != 0) {
            ledger.put(
                    client.request(),
                    new Group(client.member(), listener, connection.reply().destination()));
        } else {
            onGone(client.request());
        }
    }

    void onGone(Tuple request) {
        ledger.remove(request);
    }

    /** Stops counting a connection although its entries stay. */
    public void leaveOut(Tuple request) {
        outdated |= leftOut.add(request);
    }

    /** Undoes {@link #leaveOut}. */
    public void include(Tuple request) {
        outdated |= leftOut.remove(request);
    }

    /** Notes new rules, which may attribute the connections to other nodes. */
    public void onChange() {
        outdated = true;
    }

    public void startListing() {
        ledger.startListing();
    }

    /** Confirms listed connections. An unknown one is read again, because it may have closed since it was listed. */
    public void onListed(List<ClientSide> batch) throws DatapathException {
        List<Tuple> unknown = new ArrayList<>();
        for (ClientSide client : batch) {
            int listener = client.state().isClosed() ? 0 : context.scope().listenerId(client.request());
            if (listener != 0) {
                ledger.groupOf(client.request())
                        .filter(group -> group.member() == client.member() && group.listener() == listener)
                        .ifPresentOrElse(
                                group -> ledger.put(client.request(), group), () -> unknown.add(client.request()));
            }
        }
        var _ = context.table().byRequest(unknown);
    }

    public void finishListing() {
        ledger.finishListing();
        listed = true;
    }

    /** Returns the counts, which change twice per second at most; empty until the first listing has ended. */
    public Optional<OpenConnections> open(Announcer announcer) {
        boolean hasYoung = announcer.waiting() > 0;
        if (listed && context.now() - nextAt >= 0 && (outdated || hasYoung || version != ledger.version())) {
            nextAt = context.now() + PERIOD;
            version = ledger.version();
            outdated = hasYoung;
            Optional<OpenConnections> current = Optional.of(count(announcer));
            open = current.equals(open) ? open : current;
        }
        return open;
    }

    private OpenConnections count(Announcer announcer) {
        NatScope scope = context.scope();
        SortedMap<OpenConnections.Key, Count> counts = new TreeMap<>();
        ObjIntConsumer<Group> add = (group, connections) -> counts.merge(
                new OpenConnections.Key(group.member(), group.listener()),
                new Count(connections, scope.respondsFor(group.source()) ? connections : 0, 0),
                Count::plus);
        ledger.forEach(add);
        leftOut.forEach(request -> ledger.groupOf(request).ifPresent(group -> add.accept(group, -1)));
        counts.values().removeIf(Count.ZERO::equals);
        announcer.forEachYoung((request, member) -> {
            int listener = scope.listenerId(request);
            // A peer's query makes a connection lasting before its time.
            if (listener != 0 && member != 0 && ledger.groupOf(request).isEmpty()) {
                counts.merge(new OpenConnections.Key(member, listener), ONE_YOUNG, Count::plus);
            }
        });
        return new OpenConnections(counts);
    }
}
