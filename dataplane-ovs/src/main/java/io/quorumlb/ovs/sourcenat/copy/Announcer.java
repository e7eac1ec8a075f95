package io.quorumlb.ovs.sourcenat.copy;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.OPENED_HERE;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.ConnectionState;
import io.quorumlb.ovs.sourcenat.table.Fins;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;

/** Turns the reports of the flows into copies. A TCP connection gets its first one only if it lasts. */
public final class Announcer {
    /** The time after the handshake at which an open connection is copied. */
    public static final long DELAY = TimeUnit.MILLISECONDS.toNanos(500);

    /** The age at which a connection without a copy counts as unprotected. */
    public static final long UNPROTECTED_AFTER = TimeUnit.SECONDS.toNanos(1);

    /** About 20 MB of heap, for 250,000 new connections per second. Beyond it, a listing finds the others. */
    public static final int WAITING_MAX = 1 << 17;

    private static final int CHECKS_PER_STEP = 1024;

    /** The entries must outlast the probes that tell a stray reset from a real one: two round trips of a distant member. */
    private static final int RESET_CHECK_SECONDS = 7;

    /** Receives the copies for all peers. */
    @FunctionalInterface
    public interface Sink {
        /**
         * Queues a copy.
         *
         * @param first whether it is the connection's first one
         * @param own whether this node has opened the connection
         */
        void add(NatCopy copy, boolean first, boolean own);
    }

    private record Young(long checkAt, int member) {}

    private final NatContext context;
    private final Sink sink;

    /** The requests of young connections with the time of their check, the earliest first. */
    private final LinkedHashMap<Tuple, Young> young = new LinkedHashMap<>();

    private final LinkedHashSet<Tuple> due = new LinkedHashSet<>();

    /** The UDP flows among {@link #due} that have no copy yet, the earliest first. They are timed like young connections. */
    private final LinkedHashMap<Tuple, Young> newFlows = new LinkedHashMap<>();

    private boolean overflowed;

    public Announcer(NatContext context, Sink sink) {
        this.context = context;
        this.sink = sink;
    }

    /** Reads the table's reports, and shows each to an observer. Returns false if some were lost. */
    public boolean poll(Consumer<ClientSide> observer) throws DatapathException {
        long checkAt = context.now() + DELAY;
        boolean complete = context.table().poll(client -> {
                    observer.accept(client);
                    if (client.state().isCopied() || (client.is(CARRIED) && !client.isTcp())) {
                        checkNow(client.request());
                        if (client.state().awaitsStamp() && due.contains(client.request())) {
                            newFlows.putIfAbsent(client.request(), new Young(checkAt, client.member()));
                        }
                    } else if (client.state().isClosed()) {
                        young.remove(client.request());
                    } else if ((client.is(CARRIED) || (client.isTcp() && client.fins() == Fins.NONE)) && hasRoom()) {
                        // A SYN that has cleared the mark may be a duplicate, which no other packet follows.
                        // A client that reuses its port starts the time again, but a FIN does not.
                        if (client.fins() == Fins.NONE || !young.containsKey(client.request())) {
                            young.putLast(client.request(), new Young(checkAt, client.member()));
                        }
                    }
                })
                && !overflowed;
        overflowed = false;
        return complete;
    }

    public void checkNow(Tuple request) {
        if (hasRoom()) {
            due.add(request);
        }
    }

    /** Checks a connection of unknown age once it has certainly lasted, if there is room. */
    public void checkLater(ClientSide client) {
        if (!isWaiting(client.request()) && hasRoom()) {
            young.put(client.request(), new Young(context.now() + DELAY, client.member()));
        }
    }

    /** Returns true if a connection waits for its first copy. */
    public boolean isWaiting(Tuple request) {
        return young.containsKey(request) || newFlows.containsKey(request);
    }

    /** Returns the connections whose first copy is due; 0 unless one of them has waited for {@link #UNPROTECTED_AFTER}. */
    public long backlog() {
        long now = context.now();
        return isLate(young, now) || isLate(newFlows, now) ? countDue(young, now) + countDue(newFlows, now) : 0;
    }

    private static boolean isLate(SequencedMap<Tuple, Young> waiting, long now) {
        return !waiting.isEmpty() && now - waiting.firstEntry().getValue().checkAt() > UNPROTECTED_AFTER - DELAY;
    }

    private static long countDue(SequencedMap<Tuple, Young> waiting, long now) {
        return waiting.size()
                - waiting.reversed().values().stream()
                        .takeWhile(entry -> now - entry.checkAt() < 0)
                        .count();
    }

    private boolean hasRoom() {
        boolean room = waiting() < WAITING_MAX;
        overflowed |= !room;
        return room;
    }

    public int waiting() {
        return young.size() + due.size();
    }

    /** Passes on the request and the member of each open connection that waits for its first copy. */
    public void forEachYoung(ObjIntConsumer<Tuple> consumer) {
        young.forEach((request, entry) -> consumer.accept(request, entry.member()));
        newFlows.forEach((request, entry) -> consumer.accept(request, entry.member()));
    }

    /** Checks the connections that are due. Returns true if there are more. */
    public boolean step() throws DatapathException {
        List<Tuple> copied = new ArrayList<>();
        List<Tuple> requests = new ArrayList<>();
        while (copied.size() + requests.size() < CHECKS_PER_STEP / 2 && !due.isEmpty()) {
            Tuple request = due.removeFirst();
            (newFlows.remove(request) == null ? copied : requests).add(request);
        }
        long now = context.now();
        var entries = young.entrySet().iterator();
        while (copied.size() + requests.size() < CHECKS_PER_STEP && entries.hasNext()) {
            var oldest = entries.next();
            if (now - oldest.getValue().checkAt() < 0) {
                break;
            }
            requests.add(oldest.getKey());
            entries.remove();
        }
        boolean more = !due.isEmpty() || copied.size() + requests.size() == CHECKS_PER_STEP;
        if (!copied.isEmpty()) {
            // These need no stamp, so one read is enough, unless a new connection has taken the ports since the report.
            List<NatConnection> connections = read(copied);
            connections.stream()
                    .map(NatConnection::client)
                    .filter(client -> client.state() == ConnectionState.YOUNG)
                    .forEach(client -> requests.add(client.request()));
            var _ = send(connections, Set.of());
        }
        Map<Tuple, ClientSide> lasting = new LinkedHashMap<>();
        for (Optional<ClientSide> found : context.table().clientSides(requests)) {
            if (found.isPresent()
                    && (found.get().state().isCopied() || found.get().state() == ConnectionState.YOUNG)) {
                lasting.put(found.get().request(), found.get());
            }
        }
        if (!lasting.isEmpty()) {
            var _ = announce(List.copyOf(lasting.values()));
        }
        return more;
    }

    /** Sends the state of connections to all peers, and returns the connections as they are now. */
    public List<NatConnection> announce(List<ClientSide> clients) throws DatapathException {
        NatTable table = context.table();
        List<Change> stamps = clients.stream()
                .filter(client -> client.state().awaitsStamp())
                .map(client ->
                        new Change(client, client.stamped(context.stamp()).marked(OPENED_HERE, 0)))
                .toList();
        table.update(stamps);
        Set<Tuple> first = stamps.stream().map(stamp -> stamp.after().request()).collect(Collectors.toSet());
        // The report of a FIN before the stamp causes no copy, so the state must be read again.
        return send(read(clients.stream().map(ClientSide::request).toList()), first);
    }

    private List<NatConnection> read(List<Tuple> requests) throws DatapathException {
        return context.table().byRequest(requests).stream()
                .filter(Optional::isPresent)
                .map(Optional::get)
                .toList();
    }

    /** Queues a copy of each connection that has a stamp, and returns those. */
    private List<NatConnection> send(List<NatConnection> current, Set<Tuple> first) throws DatapathException {
        List<NatConnection> connections = current.stream()
                .filter(connection -> connection.client().state().isCopied()
                        && connection.client().member() != 0)
                .toList();
        List<Change> closed = new ArrayList<>();
        for (NatConnection connection : connections) {
            ClientSide client = connection.client();
            // Conntrack has seen only one of the two FINs.
            boolean tooLate = client.state().isClosed() && client.secondsLeft() > NatTable.CLOSED_SECONDS;
            // A starting controller finds a reset late, and still has to check it.
            boolean tooEarly = client.wasReset() && client.secondsLeft() < RESET_CHECK_SECONDS;
            if (tooLate || tooEarly) {
                closed.add(new Change(client, client.expiringIn(context.scope().closedSeconds(connection.reply()))));
            }
            sink.add(context.scope().copy(connection, true), first.contains(client.request()), client.is(OPENED_HERE));
        }
        context.table().update(closed);
        return connections;
    }
}
