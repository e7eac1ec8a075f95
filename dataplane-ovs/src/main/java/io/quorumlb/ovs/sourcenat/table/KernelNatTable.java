package io.quorumlb.ovs.sourcenat.table;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.LABEL_HIGH_CLOSING;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.LABEL_HIGH_PROBED;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackClient;
import io.quorumlb.linux.conntrack.ConntrackClient.Response;
import io.quorumlb.linux.conntrack.ConntrackDump;
import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.conntrack.ConntrackEvents;
import io.quorumlb.linux.conntrack.ConntrackRequest;
import io.quorumlb.linux.conntrack.ConntrackRequest.AllowReopening;
import io.quorumlb.linux.conntrack.ConntrackRequest.Bits;
import io.quorumlb.linux.conntrack.ConntrackRequest.Create;
import io.quorumlb.linux.conntrack.ConntrackRequest.Delete;
import io.quorumlb.linux.conntrack.ConntrackRequest.Get;
import io.quorumlb.linux.conntrack.ConntrackRequest.Update;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The connections of the kernel datapath, reached by netlink. It keeps nothing per connection. */
public final class KernelNatTable implements NatTable {
    /** The number of ports that are tried between the two entries. Each listener that reaches the member can take one. */
    private static final int INNER_PORTS_MAX = 64;

    private static final int PORTS = 1 << 16;

    private final ConntrackSockets sockets;
    private final Supplier<Duration> halfClosedTimeout;
    private final int clientSide;
    private final int memberSide;
    private final ConntrackEvents events;
    private final ConntrackClient client;

    /** Subscribes to the events of the client side. */
    public KernelNatTable(ConntrackSockets sockets, ConntrackZones zones, Supplier<Duration> halfClosedTimeout)
            throws DatapathException {
        this.halfClosedTimeout = halfClosedTimeout;
        this.sockets = sockets;
        clientSide = zones.clientSide();
        memberSide = zones.memberSide();
        try {
            client = new ConntrackClient(sockets);
        } catch (LinuxException failed) {
            throw failure(failed);
        }
        try {
            events = new ConntrackEvents(sockets, clientSide);
        } catch (LinuxException failed) {
            client.close();
            throw failure(failed);
        }
    }

    @Override
    public void onReport(IncomingFrame report) {
        // The flows of the kernel datapath send none.
    }

    @Override
    public boolean poll(Consumer<ClientSide> changed) throws DatapathException {
        // After a packet of the member, such as its response to a probe, the client's next SYN would keep the old
        // member.
        List<AllowReopening> reset = new ArrayList<>();
        boolean complete;
        try {
            complete = events.read(entry -> {
                Optional<ClientSide> event = ClientSide.of(entry).filter(side -> isReport(entry, side));
                event.ifPresent(changed);
                if (event.isPresent() && event.get().wasReset()) {
                    reset.add(new AllowReopening(clientSide, entry.original()));
                }
            });
        } catch (LinuxException failed) {
            throw failure(failed);
        }
        var _ = execute(reset);
        return complete;
    }

    /**
     * Linux raises the event for a label that the controller has written at the entry's next packet, however late. A copy
     * for it could replace the next connection from the same client port. An event contains the label only if that has
     * changed, and the only report that changes it is the client's closing FIN.
     */
    private static boolean isReport(ConntrackEntry event, ClientSide client) {
        return client.state().awaitsStamp()
                || (event.labelHigh() == 0 && event.labelLow() == 0)
                || (event.labelHigh() & LABEL_HIGH_CLOSING) != 0;
    }

    @Override
    public List<Optional<ClientSide>> clientSides(List<Tuple> requests) throws DatapathException {
        List<ConntrackEntry> entries = new ArrayList<>(requests.size());
        List<Optional<ConntrackEntry>> responses = get(clientSide, requests);
        for (Optional<ConntrackEntry> entry : responses) {
            if (entry.isPresent()) {
                entries.add(entry.get());
            }
        }
        Iterator<Optional<ClientSide>> clients = clientSidesOf(entries).iterator();
        List<Optional<ClientSide>> found = new ArrayList<>(requests.size());
        for (Optional<ConntrackEntry> entry : responses) {
            found.add(entry.isPresent() ? clients.next() : Optional.empty());
        }
        return found;
    }

    /** Linux deletes an entry whose first reply is a reset. */
    @Override
    public boolean isAnswered(Tuple request) throws DatapathException {
        return get(clientSide, List.of(request))
                .getFirst()
                .filter(entry -> entry.tcp() != TcpState.HANDSHAKE)
                .isPresent();
    }

    @Override
    public List<Optional<NatConnection>> complete(List<ClientSide> clients) throws DatapathException {
        List<Get> requests = new ArrayList<>(clients.size());
        for (ClientSide side : clients) {
            requests.add(new Get(memberSide, Tuples.toConntrack(side.translated())));
        }
        List<Optional<NatConnection>> found = new ArrayList<>(clients.size());
        for (Response response : execute(requests)) {
            ConntrackEntry entry = response.entry().orElse(null);
            found.add(
                    entry != null && entry.isTranslated()
                            ? Optional.of(new NatConnection(clients.get(found.size()), Tuples.of(entry.reply())))
                            : Optional.empty());
        }
        return found;
    }

    private static Optional<NatConnection> join(Optional<ClientSide> client, Optional<ConntrackEntry> member) {
        return client.isPresent() && member.isPresent()
                ? Optional.of(
                        new NatConnection(client.get(), Tuples.of(member.get().reply())))
                : Optional.empty();
    }

    @Override
    public List<Optional<NatConnection>> byReply(List<Tuple> replies) throws DatapathException {
        List<Optional<ConntrackEntry>> entries = get(memberSide, replies);
        Iterator<Optional<ClientSide>> clients = clientSides(entries.stream()
                        .filter(Optional::isPresent)
                        .map(entry -> Tuples.of(entry.get().original().reversed()))
                        .toList())
                .iterator();
        return entries.stream()
                .map(entry -> join(entry.isPresent() ? clients.next() : Optional.empty(), entry))
                .toList();
    }

    @Override
    public List<NatConnection> create(List<NatConnection> connections) throws DatapathException {
        List<Create> requests = new ArrayList<>(2 * connections.size());
        connections.forEach(connection -> requests.addAll(creation(connection)));
        List<Response> responses = execute(requests);
        List<NatConnection> rejected = new ArrayList<>();
        for (int index = 0; index < connections.size(); index++) {
            if (!areCreated(responses, 2 * index) && !createOverLeftovers(connections.get(index))) {
                rejected.add(connections.get(index));
            }
        }
        return rejected;
    }

    /** A client side is created only after its member side, because it alone would allocate another port. */
    @Override
    public BitSet createIfAbsent(List<NatConnection> connections) throws DatapathException {
        List<Create> memberSides = new ArrayList<>(connections.size());
        for (NatConnection connection : connections) {
            memberSides.add(memberSideOf(connection));
        }
        BitSet created = new BitSet();
        List<Create> clientSides = new ArrayList<>(connections.size());
        List<Response> responses = execute(memberSides);
        for (int index = 0; index < connections.size(); index++) {
            if (responses.get(index).errno() == 0) {
                created.set(index);
                clientSides.add(clientSideOf(connections.get(index).client()));
            }
        }
        List<Delete> reverts = new ArrayList<>();
        int index = -1;
        for (Response response : execute(clientSides)) {
            index = created.nextSetBit(index + 1);
            if (response.errno() != 0) {
                created.clear(index);
                reverts.add(deletion(memberSide, connections.get(index).reply()));
            }
        }
        var _ = execute(reverts);
        return created;
    }

    private static boolean areCreated(List<Response> responses, int first) {
        return responses.get(first).errno() == 0 && responses.get(first + 1).errno() == 0;
    }

    /** The member side comes first: a request that found only the client side would allocate another port. */
    private List<Create> creation(NatConnection connection) {
        return List.of(memberSideOf(connection), clientSideOf(connection.client()));
    }

    private Create memberSideOf(NatConnection connection) {
        ClientSide side = connection.client();
        return new Create(new ConntrackEntry(
                memberSide,
                Tuples.toConntrack(side.translated()),
                Tuples.toConntrack(connection.reply()),
                KNOWN,
                0,
                0,
                stateOf(side),
                side.secondsLeft()));
    }

    private Create clientSideOf(ClientSide side) {
        return new Create(new ConntrackEntry(
                clientSide,
                Tuples.toConntrack(side.request()),
                Tuples.toConntrack(side.translated()).reversed(),
                side.mark(),
                side.labelHigh(),
                side.labelLow(),
                stateOf(side),
                side.secondsLeft()));
    }

    private static TcpState stateOf(ClientSide side) {
        return side.is(CLOSED) ? TcpState.CLOSED : TcpState.ESTABLISHED;
    }

    /**
     * An entry without its other side is in the way, or the client reaches the member's port through another listener.
     * Returns false if there is no room.
     */
    private boolean createOverLeftovers(NatConnection connection) throws DatapathException {
        ClientSide side = connection.client();
        List<Delete> removal = List.of(deletion(clientSide, side.request()), deletion(memberSide, connection.reply()));
        var _ = execute(removal);
        for (int offset = 0; offset < INNER_PORTS_MAX; offset++) {
            int port = (side.request().sourcePort() - 1 + offset) % (PORTS - 1) + 1;
            Tuple inner = side.translated().from(side.request().source(), port);
            if (get(clientSide, List.of(inner.reversed())).getFirst().isEmpty()) {
                var _ = execute(List.of(deletion(memberSide, inner)));
                if (areCreated(execute(creation(connection.with(side.translatedTo(inner)))), 0)) {
                    return true;
                }
                // The table is full. The client side alone would give the connection another source port.
                var _ = execute(removal);
                return false;
            }
        }
        return false;
    }

    @Override
    public void update(List<Change> changes) throws DatapathException {
        List<Update> updates = new ArrayList<>();
        for (Change change : changes) {
            ClientSide before = change.before();
            ClientSide after = change.after();
            OptionalInt seconds = before.secondsLeft() == after.secondsLeft()
                    ? OptionalInt.empty()
                    : OptionalInt.of(after.secondsLeft());
            // Linux takes a retransmitted FIN for the second one, so an open entry gets its state again too.
            Optional<TcpState> state =
                    seconds.isPresent() && after.isTcp() && (after.established() || after.fins() != Fins.NONE)
                            ? Optional.of(after.is(CLOSED) ? TcpState.CLOSED : TcpState.ESTABLISHED)
                            : Optional.empty();
            updates.add(new Update(
                    clientSide,
                    Tuples.toConntrack(after.request()),
                    new Bits(after.mark(), (before.mark() ^ after.mark()) | (after.mark() & CLOSED)),
                    new Bits(after.labelHigh(), before.labelHigh() == after.labelHigh() ? 0 : -1),
                    new Bits(after.labelLow(), before.labelLow() == after.labelLow() ? 0 : -1),
                    seconds,
                    state));
            if (seconds.isPresent()) {
                updates.add(new Update(
                        memberSide,
                        Tuples.toConntrack(after.translated()),
                        Bits.NONE,
                        Bits.NONE,
                        Bits.NONE,
                        seconds,
                        state));
            }
        }
        var _ = execute(updates);
    }

    @Override
    public void awaitResponses(List<NatConnection> connections) throws DatapathException {
        var _ = execute(connections.stream()
                .map(connection -> new Update(
                        clientSide,
                        Tuples.toConntrack(connection.client().request()),
                        Bits.NONE,
                        new Bits(LABEL_HIGH_PROBED, LABEL_HIGH_PROBED),
                        Bits.NONE,
                        OptionalInt.empty(),
                        Optional.empty()))
                .toList());
    }

    @Override
    public void delete(List<ClientSide> clients) throws DatapathException {
        var _ = execute(clients.stream()
                .flatMap(side ->
                        Stream.of(deletion(clientSide, side.request()), deletion(memberSide, side.translated())))
                .toList());
    }

    @Override
    public Listing list(int value, int mask) throws DatapathException {
        try {
            return new KernelListing(
                    this, new ConntrackDump(sockets, clientSide, new Bits(value | KNOWN, mask | KNOWN)));
        } catch (LinuxException failed) {
            throw failure(failed);
        }
    }

    /**
     * Converts entries, and restores those that a retransmitted FIN or a probe's reset has closed. The next packet gives them
     * their real timeout.
     */
    private List<Optional<ClientSide>> clientSidesOf(List<ConntrackEntry> entries) throws DatapathException {
        List<Optional<ClientSide>> clients = new ArrayList<>(entries.size());
        List<Change> reopened = new ArrayList<>();
        for (ConntrackEntry entry : entries) {
            Optional<ClientSide> client = ClientSide.of(entry);
            clients.add(client);
            if (entry.tcp().isClosed() && client.isPresent() && !client.get().is(CLOSED)) {
                reopened.add(new Change(client.get(), client.get().expiringIn((int)
                        halfClosedTimeout.get().toSeconds())));
            }
        }
        update(reopened);
        return clients;
    }

    private record KernelListing(KernelNatTable table, ConntrackDump dump) implements Listing {
        @Override
        public boolean isDone() {
            return dump.isDone();
        }

        @Override
        public List<ClientSide> next() throws DatapathException {
            try {
                List<ClientSide> clients = new ArrayList<>();
                for (Optional<ClientSide> client : table.clientSidesOf(dump.next())) {
                    if (client.isPresent()) {
                        clients.add(client.get());
                    }
                }
                return clients;
            } catch (LinuxException failed) {
                throw failure(failed);
            }
        }

        @Override
        public void close() {
            dump.close();
        }
    }

    private static Delete deletion(int zone, Tuple tuple) {
        return new Delete(zone, Tuples.toConntrack(tuple));
    }

    private List<Optional<ConntrackEntry>> get(int zone, List<Tuple> tuples) throws DatapathException {
        List<Get> requests = new ArrayList<>(tuples.size());
        tuples.forEach(tuple -> requests.add(new Get(zone, Tuples.toConntrack(tuple))));
        return execute(requests).stream().map(Response::entry).toList();
    }

    private List<Response> execute(List<? extends ConntrackRequest> requests) throws DatapathException {
        try {
            return client.execute(requests);
        } catch (LinuxException failed) {
            throw failure(failed);
        }
    }

    private static DatapathException failure(LinuxException cause) {
        return new DatapathException(
                DatapathException.Outcome.UNKNOWN,
                "cannot use the kernel's conntrack table: " + cause.getMessage(),
                cause);
    }

    @Override
    public void close() {
        events.close();
        client.close();
    }
}
