package io.quorumlb.ovs.sourcenat.table;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.OPENED_HERE;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.REPORTING;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.RESET;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import io.quorumlb.ovs.sourcenat.table.ConnectionIndex.Entries;
import io.quorumlb.ovs.sourcenat.table.ConnectionIndex.Known;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The connections of the userspace datapath. It has neither events nor lookups, and stops forwarding while it lists a
 * zone. The flows therefore report connections as packet-ins, and this class keeps an index of them. It lists the zones
 * only at its start and after lost reports.
 */
public final class UserspaceNatTable implements NatTable {
    /** The timeout policy's time for a closed connection. */
    private static final int CLOSED_POLICY_SECONDS = 65;

    /** A connection whose report is lost must still be copied within a second. */
    private static final long LOSS_CHECK = TimeUnit.MILLISECONDS.toNanos(200);

    /** Other packet-ins can displace the only report. */
    private static final long QUIET_LOSS_CHECK = TimeUnit.SECONDS.toNanos(30);

    /** The time between two listings is this many times that of the first, in which the switch did not forward. */
    private static final int RELOAD_INTERVAL_PER_LISTING_TIME = 50;

    private static final long RELOAD_INTERVAL_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final int UNPAIRED_MAX = 4096;
    /** About 5 MB of heap. */
    private static final int CLOSED_MAX = 1 << 14;

    /** Enough for the checks of a few seconds, unless many short connections end with a reset. */
    private static final int RESET_MAX = 1 << 10;

    private static final int LISTED_AT_ONCE = 256;

    /** A flow change waits for one batch at most. */
    private static final int REQUESTS_PER_BATCH = 256;

    /** Identifies the two reports of one packet. */
    private record PacketKey(Tuple translated, TcpHeader tcp) {}

    private record Closed(NatConnection connection, long expiresAt) {}

    private final NatSwitch bridge;
    private final ConntrackZones zones;
    private final Supplier<ConntrackTimeouts> timeouts;
    private final LongSupplier nanoTime;
    private final LongSupplier seconds;
    private final EntryPackets packets;
    private final ConnectionIndex index;
    private final ZoneRoom room;
    private final RecentFins fins = new RecentFins();
    private final List<PacketInResponse> repairs = new ArrayList<>();
    private List<NatConnection> changed = new ArrayList<>();

    /** The connections that the last poll has passed on. */
    private List<NatConnection> polled = List.of();

    /** The latest connections that have closed without a copy, for an operator's lookup. */
    private final ArrayDeque<Closed> closed = new ArrayDeque<>();

    /** The latest of them that a reset has closed. Invariant: no other connection of the index is closed and young. */
    private final ArrayDeque<Known> reset = new ArrayDeque<>();

    /** The reports that await the one of the other side. */
    private final LinkedHashMap<PacketKey, ReportedPacket> unpaired = new LinkedHashMap<>();

    private long session;
    private long losses;
    private long reloadAt;
    private long lossesCheckedAt;
    private boolean reported;

    /** Reports were lost, and the next listing waits for {@link #reloadAt}. */
    private boolean lossPending;

    /**
     * Lists the switch's connections.
     *
     * @param timeouts supplies the timeouts that the zones have
     * @param nanoTime a monotonic clock
     */
    public UserspaceNatTable(
            NatSwitch bridge, ConntrackZones zones, Supplier<ConntrackTimeouts> timeouts, LongSupplier nanoTime)
            throws DatapathException {
        this.bridge = bridge;
        this.zones = zones;
        this.timeouts = timeouts;
        this.nanoTime = nanoTime;
        seconds = () -> TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong());
        packets = new EntryPackets(zones);
        index = new ConnectionIndex(seconds);
        room = new ZoneRoom(bridge, zones, nanoTime);
        load();
    }

    private void load() throws DatapathException {
        losses = bridge.losses();
        session = bridge.session();
        long start = nanoTime.getAsLong();
        lossesCheckedAt = start;
        lossPending = false;
        Map<Tuple, ClientSide> halfClosed = halfClosed();
        index.clear();
        reset.clear();
        Map<Tuple, ClientSide> clients = new HashMap<>();
        // These must not get another reset, which could hit the next connection from the same port.
        Set<Tuple> closedInConntrack = new HashSet<>();
        bridge.list(
                zones.clientSide(),
                entry -> ClientSide.of(entry)
                        .map(client -> isClosed(entry) ? closedInMark(client) : client)
                        .map(client -> withKnownFin(client, halfClosed))
                        .filter(UserspaceNatTable::wasReported)
                        .ifPresent(client -> {
                            clients.put(client.translated(), client.marked(REPORTING, 0));
                            if (isClosed(entry)) {
                                closedInConntrack.add(client.request());
                            }
                        }));
        if (!clients.isEmpty()) {
            bridge.list(zones.memberSide(), entry -> {
                ClientSide client = clients.remove(Tuples.of(entry.original()));
                if (client != null && entry.isTranslated()) {
                    // The switch keeps an idle entry for longer, but its copies must not.
                    int left = Math.min(client.secondsLeft() + 1, lifetime(client));
                    index.put(
                            new NatConnection(client.expiringIn(left), Tuples.of(entry.reply())),
                            Entries.OWN,
                            closedInConntrack.contains(client.request()) ? Fins.BOTH : Fins.NONE);
                    if (client.state() == ConnectionState.CLOSED_YOUNG) {
                        index.byRequest(client.request()).ifPresent(this::keepForCheck);
                    }
                }
            });
        }
        long end = nanoTime.getAsLong();
        reloadAt = end + Math.min(RELOAD_INTERVAL_MAX, (end - start) * RELOAD_INTERVAL_PER_LISTING_TIME);
    }

    /** The mark lacks a FIN that has passed another node. Without the member's, a probe may have caused the end. */
    private static ClientSide closedInMark(ClientSide client) {
        boolean reset = client.state() == ConnectionState.OPEN && client.is(OPENED_HERE);
        return client.with(Fins.BOTH).marked(reset ? RESET : 0, 0);
    }

    /** Returns the copied connections with one FIN. If a peer has reported that FIN, only the index has it. */
    private Map<Tuple, ClientSide> halfClosed() {
        return index.requests().stream()
                .flatMap(request -> index.byRequest(request).stream())
                .filter(known -> known.state().isLasting() && known.state() != ConnectionState.OPEN)
                .map(known -> index.read(known).client())
                .collect(Collectors.toMap(ClientSide::request, client -> client));
    }

    private static ClientSide withKnownFin(ClientSide listed, Map<Tuple, ClientSide> halfClosed) {
        ClientSide known = halfClosed.get(listed.request());
        return known != null && listed.state().isCopied() && listed.stamp() == known.stamp()
                ? listed.with(known.fins())
                : listed;
    }

    /** Keeps a young connection in the index after its reset, which may be stray. */
    private void keepForCheck(Known known) {
        reset.add(known);
        index.remove(reset.size() > RESET_MAX ? reset.remove() : null);
    }

    private static boolean isClosed(ConntrackEntry entry) {
        return entry.tcp() == ConntrackEntry.TcpState.CLOSED && entry.secondsLeft() <= CLOSED_POLICY_SECONDS;
    }

    /** The switch lists a connection as established from its SYN-ACK on, which a SYN flood gets too. */
    private static boolean wasReported(ClientSide client) {
        boolean pastHandshake = client.is(CARRIED) || client.is(OPENED_HERE) || !client.is(REPORTING);
        return client.state().isCopied()
                || (pastHandshake && (client.state() == ConnectionState.YOUNG || client.wasReset()));
    }

    private int lifetime(ClientSide client) {
        return (int) (client.isTcp() ? timeouts.get().tcp() : timeouts.get().udp()).toSeconds();
    }

    @Override
    public void onReport(IncomingFrame frame) {
        reported = true;
        ReportedPacket.of(frame).ifPresent(packet -> {
            if (SourceNatFlows.reportsMemberSide(frame.cookie())) {
                pair(packet.original(), packet);
                return;
            }
            Optional<Known> known = current(packet.original());
            if (EntryPackets.isOwn(packet)) {
                known.ifPresent(found -> onStored(found, packet.tuple()));
                return;
            }
            if (packet.tcp().has(TcpHeader.SYN) && !packet.isReply()) {
                known.ifPresent(Known::reopen);
                return;
            }
            fins.onReport(packet);
            known.ifPresent(found -> onPacket(found, packet));
            if (!packet.isReply()
                    && (known.isEmpty() || !index.byTranslated(packet.tuple()).equals(known) || opens(packet))) {
                pair(packet.tuple(), packet);
            }
        });
    }

    /** A closed young connection gets no further reports, so those for its request concern the next one. */
    private Optional<Known> current(Tuple request) {
        return index.byRequest(request).filter(known -> known.state() != ConnectionState.CLOSED_YOUNG);
    }

    /** If the switch has chosen another inner port, a member side that has lost its client side may have had that one. */
    private void onStored(Known known, Tuple translated) {
        if (index.setTranslated(known, translated)) {
            repairs.addAll(packets.deleteMemberSide(translated));
            repairs.addAll(packets.create(index.read(known)));
        }
    }

    /** Returns true for the first report of a connection. One with a FIN may have crossed the stamp. */
    private static boolean opens(ReportedPacket packet) {
        return (packet.frame().register(Field.CT_MARK) & COPIED) == 0
                && !packet.tcp().has(TcpHeader.FIN | TcpHeader.RST);
    }

    private void onPacket(Known known, ReportedPacket packet) {
        NatConnection connection = index.read(known);
        ClientSide before = connection.client();
        if (opens(packet) && !packet.isReply()) {
            return;
        }
        ClientSide seen = packet.clientSide(before.translated(), lifetime(before));
        known.track(packet.fins());
        ClientSide after = before.marked(seen.mark() & (CARRIED | CLOSED), RESET)
                .marked(seen.wasReset() ? RESET : 0, 0)
                .sentBy(seen.sender(), seen.port())
                .expiringIn(known.isClosedInConntrack() ? CLOSED_POLICY_SECONDS : seen.secondsLeft());
        if (after.state() == ConnectionState.CLOSED_YOUNG) {
            closed.add(new Closed(connection.with(after), seconds.getAsLong() + CLOSED_POLICY_SECONDS));
            if (closed.size() > CLOSED_MAX) {
                closed.remove();
            }
            if (after.wasReset()) {
                index.set(known, after);
                keepForCheck(known);
            } else {
                index.remove(known);
            }
            changed.add(connection.with(after));
            return;
        }
        index.set(known, after);
        if (after.state().isCopied() || after.fins() != before.fins()) {
            changed.add(connection.with(after));
        }
    }

    /**
     * A reused client port replaces only the client side of a closed connection. If that had a peer's source address, its
     * member side would capture the replies of the next connection to which the peer gives the port.
     */
    private void deleteOrphan(NatConnection earlier, ClientSide later, Tuple sent) {
        if (earlier.client().state().isClosed()
                && !earlier.client().translated().equals(later.translated())
                && !earlier.reply().destination().equals(sent.source())) {
            repairs.addAll(packets.deleteMemberSide(earlier.client().translated()));
        }
    }

    /** The two reports of one packet can arrive in either order, and between those of other packets of its batch. */
    private void pair(Tuple translated, ReportedPacket packet) {
        boolean memberSide = SourceNatFlows.reportsMemberSide(packet.frame().cookie());
        var key = new PacketKey(translated, packet.tcp());
        ReportedPacket other = unpaired.remove(key);
        if (other == null && memberSide && isKnownFlow(translated, packet)) {
            // Datagrams have no sequence number, so this report would be paired with the port's next flow.
            return;
        }
        if (other == null || SourceNatFlows.reportsMemberSide(other.frame().cookie()) == memberSide) {
            unpaired.put(key, packet);
            if (unpaired.size() > UNPAIRED_MAX) {
                unpaired.pollFirstEntry();
            }
            return;
        }
        ReportedPacket request = memberSide ? other : packet;
        ClientSide seen = request.clientSide(translated, 0);
        ClientSide client = seen.marked(REPORTING, 0).expiringIn(lifetime(seen));
        if (!client.state().isClosed() && !continuesAfterSyn(request, client)) {
            current(client.request())
                    .map(index::read)
                    .ifPresent(earlier -> deleteOrphan(earlier, client, (memberSide ? packet : other).tuple()));
            boolean reused = fins.wasClosedAgain(client.request())
                    || current(client.request())
                            .filter(known -> known.entries() == Entries.INHERITED
                                    || index.read(known).client().fins() != Fins.NONE)
                            .isPresent();
            var connection = new NatConnection(
                    client, (memberSide ? packet : other).tuple().reversed());
            index.put(connection, reused ? Entries.INHERITED : Entries.OWN, client.fins());
            changed.add(connection);
        }
    }

    /**
     * Returns true if a first report belongs to a connection that has had a FIN, and whose marks a duplicate SYN has cleared.
     * The index then keeps what it knows.
     */
    private boolean continuesAfterSyn(ReportedPacket packet, ClientSide client) {
        Fins earlier = fins.of(packet);
        if (earlier == Fins.BOTH && !client.state().isCopied()) {
            // The SYN may have created new entries, which would stay for the idle timeout.
            repairs.add(packets.close(client));
            fins.onClosedAgain(client.request());
            return true;
        }
        Optional<NatConnection> known = current(client.request())
                .map(index::read)
                .filter(found -> earlier != Fins.NONE
                        && !client.fins().contains(earlier)
                        && found.client().fins().contains(earlier)
                        && found.client().translated().equals(client.translated()));
        known.filter(found -> found.client().state().isCopied())
                .ifPresent(found ->
                        repairs.add(packets.write(found, found.client().mark(), COPIED | OPENED_HERE | KNOWN)));
        return known.isPresent();
    }

    private boolean isKnownFlow(Tuple translated, ReportedPacket sent) {
        Optional<Known> known = index.byTranslated(translated);
        return translated.protocol() != Tuple.TCP
                && known.isPresent()
                && known.equals(index.byReply(sent.tuple().reversed()));
    }

    @Override
    public boolean poll(Consumer<ClientSide> consumer) throws DatapathException {
        execute(List.copyOf(repairs));
        repairs.clear();
        polled = changed;
        changed = new ArrayList<>();
        polled.forEach(connection -> consumer.accept(connection.client()));
        if (bridge.session() == session && !hasLostReports()) {
            return true;
        }
        load();
        return false;
    }

    private boolean hasLostReports() throws DatapathException {
        long now = nanoTime.getAsLong();
        if (now - lossesCheckedAt < (reported ? LOSS_CHECK : QUIET_LOSS_CHECK)) {
            return false;
        }
        lossesCheckedAt = now;
        reported = bridge.losses() != losses;
        lossPending = reported;
        return reported && nanoTime.getAsLong() - reloadAt >= 0;
    }

    @Override
    public boolean hasPendingLoss() {
        return lossPending;
    }

    @Override
    public boolean isComplete() throws DatapathException {
        boolean complete = bridge.losses() == losses && bridge.session() == session;
        reported |= !complete;
        return complete;
    }

    @Override
    public List<Optional<ClientSide>> clientSides(List<Tuple> requests) {
        return requests.stream()
                .map(request -> index.byRequest(request).map(index::read).map(NatConnection::client))
                .toList();
    }

    @Override
    public List<Optional<NatConnection>> complete(List<ClientSide> clients) {
        return clients.stream()
                .map(client ->
                        index.byRequest(client.request()).map(index::read).map(found -> found.with(client)))
                .toList();
    }

    @Override
    public List<Optional<NatConnection>> completeReported(List<ClientSide> reports) {
        IdentityHashMap<ClientSide, NatConnection> byReport = new IdentityHashMap<>();
        polled.forEach(connection -> byReport.put(connection.client(), connection));
        return reports.stream()
                .map(report -> Optional.ofNullable(byReport.get(report)))
                .toList();
    }

    @Override
    public List<Optional<NatConnection>> byReply(List<Tuple> replies) {
        return replies.stream()
                .map(reply -> index.byReply(reply).map(index::read))
                .toList();
    }

    @Override
    public boolean isReopened(ClientSide closed) {
        return index.byRequest(closed.request()).filter(Known::isReopened).isPresent();
    }

    @Override
    public List<NatConnection> recentlyClosed(Predicate<NatConnection> wanted) {
        long now = seconds.getAsLong();
        return closed.stream()
                .filter(entry -> entry.expiresAt() > now)
                .map(Closed::connection)
                .filter(wanted)
                .toList();
    }

    @Override
    public List<NatConnection> create(List<NatConnection> connections) throws DatapathException {
        int accepted = room.take(connections.size());
        List<PacketInResponse> requests = new ArrayList<>();
        connections.subList(0, accepted).forEach(connection -> create(connection, requests));
        execute(requests);
        return connections.subList(accepted, connections.size());
    }

    /** The deletions remove what the index lacks: handshakes and short connections. */
    private void create(NatConnection connection, List<PacketInResponse> requests) {
        ClientSide client = connection.client();
        index.byRequest(client.request())
                .ifPresent(known -> delete(index.read(known).client(), requests));
        index.byReply(connection.reply())
                .ifPresent(known -> delete(index.read(known).client(), requests));
        requests.addAll(packets.deleteClientSide(client.request()));
        requests.addAll(packets.deleteMemberSide(connection.reply()));
        Tuple inner = client.translated()
                .from(client.request().source(), client.request().sourcePort());
        boolean taken = index.byTranslated(inner).isPresent();
        if (!taken) {
            requests.addAll(packets.deleteMemberSide(inner));
        }
        requests.addAll(packets.create(connection));
        requests.add(packets.report(client));
        if (taken) {
            // Until the report arrives, the index needs a tuple that no other connection has.
            inner = connection.reply().reversed();
        }
        int left = client.state().isClosed() ? CLOSED_POLICY_SECONDS : client.secondsLeft();
        index.put(
                connection.with(client.translatedTo(inner).expiringIn(left)),
                Entries.OWN,
                client.state().isClosed() ? Fins.BOTH : Fins.NONE);
    }

    @Override
    public void update(List<Change> changes) throws DatapathException {
        List<PacketInResponse> requests = new ArrayList<>();
        for (Change change : changes) {
            index.byRequest(change.after().request()).ifPresent(known -> update(known, change, requests));
        }
        execute(requests);
    }

    /** No FIN bit is written directly: the client may have reused the entry, which the index learns only from its next ACK. */
    private void update(Known known, Change change, List<PacketInResponse> requests) {
        ClientSide after = change.after();
        NatConnection connection = index.read(known).with(after);
        if (after.state().isClosed()) {
            if (known.entries() == Entries.OWN
                    && !after.sender().equals(change.before().sender())) {
                requests.add(packets.write(connection, after.mark(), KNOWN));
            }
            if (!known.isClosedInConntrack()) {
                known.track(Fins.BOTH);
                requests.addAll(List.of(packets.markClosed(after), packets.close(after)));
            }
            index.set(known, after.expiringIn(CLOSED_POLICY_SECONDS));
        } else if (known.entries() == Entries.INHERITED) {
            create(connection, requests);
        } else {
            int mask = ((change.before().mark() ^ after.mark()) & ~CLOSED) | KNOWN;
            requests.add(packets.write(connection, after.mark(), mask));
            index.set(known, after);
        }
    }

    @Override
    public void awaitResponses(List<NatConnection> connections) throws DatapathException {
        execute(connections.stream()
                .<PacketInResponse>map(packets::awaitResponse)
                .toList());
    }

    @Override
    public void delete(List<ClientSide> clients) throws DatapathException {
        List<PacketInResponse> requests = new ArrayList<>();
        clients.forEach(client -> delete(client, requests));
        execute(requests);
    }

    private void delete(ClientSide client, List<PacketInResponse> requests) {
        index.byRequest(client.request()).ifPresent(index::remove);
        requests.addAll(packets.deleteClientSide(client.request()));
        requests.addAll(packets.deleteMemberSide(client.translated()));
    }

    /** In a restarted switch, an update from the old index would create an entry without a member, which causes a reset. */
    private void execute(List<PacketInResponse> requests) throws DatapathException {
        for (int first = 0; first < requests.size(); first += REQUESTS_PER_BATCH) {
            if (bridge.session() != session) {
                throw new DatapathException(
                        DatapathException.Outcome.UNREACHABLE,
                        "the switch may have restarted since its source NAT connections were listed");
            }
            bridge.execute(requests.subList(first, Math.min(requests.size(), first + REQUESTS_PER_BATCH)));
        }
    }

    @Override
    public Listing list(int value, int mask) {
        Iterator<Tuple> requests = index.requests().iterator();
        return new Listing() {
            @Override
            public boolean isDone() {
                return !requests.hasNext();
            }

            @Override
            public List<ClientSide> next() {
                List<ClientSide> found = new ArrayList<>();
                for (int count = 0; count < LISTED_AT_ONCE && requests.hasNext(); count++) {
                    index.byRequest(requests.next())
                            .map(known -> index.read(known).client())
                            .filter(client -> (client.mark() & mask) == value)
                            .ifPresent(found::add);
                }
                return found;
            }

            @Override
            public void close() {
                // It holds only memory.
            }
        };
    }

    @Override
    public void close() {
        index.clear();
    }
}
