package io.quorumlb.ovs.sourcenat.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.datapath.KernelConntrack;
import io.quorumlb.net.Cidr;
import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.NatStatus.Unknown;
import io.quorumlb.ovs.connection.OpenConnections.Count;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.ClientTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.sourcenat.NatReplicator;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.peer.TableFullException;
import io.quorumlb.ovs.sourcenat.query.ConnectionQueries;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.ovs.sourcenat.query.ListedConnection;
import io.quorumlb.ovs.sourcenat.query.ListedConnection.State;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatNatController;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts, lists and resets copies in the kernel's conntrack table, without a switch and in virtual time. */
@Tag("slow")
class KernelConnectionsTest {
    private static final IpFamily FAMILY = IpFamily.IPV4;
    private static final IpAddress VIP = FlatFixture.vip(FAMILY, 0);
    private static final IpAddress CLIENT = IpAddress.parse("198.51.100.7");
    private static final int MEMBER = 71;
    private static final int STAMP = 800;

    private final Namespace namespace = new Namespace("connections");
    private final SwitchIntent intent = TrackingFixture.intent(
                    1,
                    List.of(
                            TestIntents.listener(1, 7, VIP, Traffic.port(Protocol.TCP, 80)),
                            TestIntents.listener(2, 7, VIP, Traffic.range(Protocol.TCP, 10_000, 20_000))),
                    List.of(FlatFixture.pool(7, Forwarding.SOURCE_NAT, FAMILY, 8080, 1)))
            .withDatapath(DatapathType.SYSTEM);
    private final List<ConnectionReset> resets = new ArrayList<>();
    private NatReplicator replicator;
    private long now;
    private int socketsOpened;

    KernelConnectionsTest() throws DatapathException {
        Prerequisites.program("nft");
        // Linux reserves labels and translates only once a rule needs that.
        namespace.run("nft", """
                add table inet test
                add chain inet test out { type nat hook output priority 0; }
                add rule inet test out udp dport 9 ct label set 1 redirect
                """);
        replicator = start();
        run(Duration.ofSeconds(1));
    }

    @AfterEach
    void close() {
        replicator.close();
        namespace.close();
    }

    @Test
    void countsFollowCopiesWithoutAListingAndSurviveARestart() throws DatapathException {
        int before = socketsOpened;
        receive(IntStream.range(0, 600)
                .mapToObj(port -> open(port, 80, 1 + port % 3))
                .toList());
        receive(List.of(open(0, 80, 1), closed(open(1, 80, 2)), closed(open(1, 80, 2)), closed(open(3, 80, 1))));
        run(Duration.ofSeconds(1));

        assertEquals(new Count(598, 199, 0), count(1));
        assertEquals(before, socketsOpened);

        replicator.close();
        replicator = start();
        assertEquals(Optional.empty(), replicator.openConnections());
        run(Duration.ofSeconds(1));
        assertEquals(new Count(598, 199, 0), count(1));
    }

    @Test
    void listingCorrectsTheCountForEntriesThatHaveVanished() throws DatapathException {
        receive(List.of(open(1, 80, 1), open(2, 80, 1)));
        try (var other = new KernelNatTable(this::socket, intent.zones(), FlatNatController.TIMEOUTS::tcp)) {
            other.delete(List.of(other.clientSides(List.of(open(1, 80, 1).request()))
                    .getFirst()
                    .orElseThrow()));
        }
        run(Duration.ofSeconds(11));

        assertEquals(new Count(1, 1, 0), count(1));
    }

    @Test
    void pagesHaveEveryOpenConnectionOnceAndInOrder() throws Exception {
        List<NatCopy> copies =
                IntStream.range(0, 900).mapToObj(port -> open(port, 80, 1)).toList();
        receive(copies);
        receive(List.of(closed(copies.getFirst())));

        List<Tuple> listed = new ArrayList<>();
        Optional<ListedConnection.Key> after = Optional.empty();
        for (int page = 0; page < 3; page++) {
            ConnectionQuery.Result result = query(new ConnectionQuery(ConnectionFilter.ALL, after, 400, false));
            assertEquals(899, result.lasting());
            result.page().forEach(connection -> listed.add(connection.key().request()));
            after = Optional.of(result.page().getLast().key());
        }

        assertEquals(copies.stream().skip(1).map(NatCopy::request).toList(), listed);
    }

    @Test
    void addressWithAPortIsLookedUpUnlessItsListenerHasManyPorts() throws Exception {
        NatCopy narrow = open(1, 80, 1);
        NatCopy wide = open(2, 15_000, 1);
        receive(List.of(narrow, wide, open(3, 80, 1), closed(narrow)));
        int before = socketsOpened;

        assertEquals(List.of(State.CLOSED), states(bySource(narrow, 1)));
        assertEquals(List.of(State.CLOSED), states(byClient(narrow, 1)));
        assertEquals(before, socketsOpened);

        assertEquals(List.of(State.CLOSED), states(bySource(narrow)));
        assertEquals(List.of(State.ESTABLISHED), states(bySource(wide)));
        assertEquals(List.of(State.ESTABLISHED), states(byClient(wide)));
    }

    @Test
    void resetEndsOnlyEarlierConnectionsAndKeepsTheirCopiesOut() throws Exception {
        NatCopy ended = open(1, 80, 1);
        receive(List.of(ended, open(2, 80, 1)));
        resets.add(new ConnectionReset(byClient(ended), STAMP));
        run(Duration.ofSeconds(1));
        receive(List.of(ended));
        assertEquals(List.of(), states(byClient(ended)));

        receive(List.of(copy(ended, STAMP + 1, false)));
        replicator.close();
        replicator = start();
        run(Duration.ofSeconds(1));

        assertEquals(List.of(State.ESTABLISHED), states(byClient(ended)));
        assertEquals(2, count(1).lasting());
    }

    @Test
    void queriesBeyondTheLimitFailAndCancelledOnesMakeRoom() throws Exception {
        var query = new ConnectionQuery(ConnectionFilter.ALL, Optional.empty(), 1, false);
        for (int index = 0; index < ConnectionQueries.RUNNING_MAX; index++) {
            CompletableFuture<ConnectionQuery.Result> running = replicator.query(query);
            assertFalse(running.isDone());
            running.cancel(false);
        }
        assertTrue(replicator.query(query).isCompletedExceptionally());

        run(Duration.ofSeconds(1));
        assertEquals(List.of(), query(query).page());
    }

    @Test
    void statusIsUnknownBeforeTheFirstListingAfterAStallAndAfterAFailure() throws DatapathException {
        assertEquals(Optional.empty(), replicator.status().unknown());
        now += Duration.ofSeconds(3).toNanos();
        assertEquals(Optional.of(Unknown.STALLED), replicator.status().unknown());
        assertEquals(Optional.empty(), replicator.openConnections());

        replicator.close();
        replicator = new NatReplicator(
                new IdleSwitch(),
                () -> -1,
                (_, _, _) -> {},
                ConnectionLog.OFF,
                () -> now,
                () -> Instant.EPOCH,
                () -> {});
        assertThrows(DatapathException.class, replicator::transfer, "a peer calls before the first step");
        assertEquals(Optional.of(Unknown.STARTING), replicator.status().unknown());
        assertThrows(DatapathException.class, () -> run(Duration.ofSeconds(1)));
        assertEquals(Optional.of(Unknown.FAILED), replicator.status().unknown());
    }

    /** Only the initial network namespace can lower the limit, so this test fills the host's. */
    @Test
    @Tag("long")
    void fullTableRejectsCopiesAndIsStillListed() throws Exception {
        long limit = KernelConntrack.entriesMax();
        assumeTrue(limit > 0 && limit <= 1 << 20, "nf_conntrack_max is too high to fill the table");
        int sent = 0;
        List<Tuple> rejected = List.of();
        while (rejected.isEmpty()) {
            assertTrue(2L * sent <= limit, "copies beyond the limit were acknowledged");
            List<NatCopy> copies = IntStream.range(sent, sent + 1000)
                    .mapToObj(KernelConnectionsTest::distinct)
                    .toList();
            sent += copies.size();
            try {
                receive(copies);
            } catch (TableFullException full) {
                rejected = full.result().rejected();
            }
        }

        long stored = (long) sent - rejected.size();
        assertEquals(2 * stored, namespace.call(KernelConntrack::entries));
        run(Duration.ofSeconds(1));
        assertEquals(stored, count(1).lasting());
        assertEquals(
                stored,
                query(new ConnectionQuery(ConnectionFilter.ALL, Optional.empty(), 1, false))
                        .lasting());
    }

    private static NatCopy distinct(int number) {
        NatCopy model = open(0, 80, 1);
        var address = new Ipv4Address(0x6440_0000 + number);
        var reply = new Tuple(model.reply().source(), address, Tuple.TCP, 8080, 40_000);
        return new NatCopy(
                model.request().from(address, 30_000),
                reply,
                MEMBER,
                STAMP,
                false,
                false,
                model.sender(),
                "",
                600,
                true);
    }

    private NatReplicator start() {
        return new NatReplicator(
                new IdleSwitch(),
                this::socket,
                (_, _, _) -> {},
                ConnectionLog.OFF,
                () -> now,
                () -> Instant.EPOCH,
                () -> {});
    }

    /** Each listing opens a socket. */
    private int socket() {
        socketsOpened++;
        return namespace.call(ConntrackSockets.LOCAL::open);
    }

    private void run(Duration time) throws DatapathException {
        for (long end = now + time.toNanos(); now < end; ) {
            now += replicator
                    .step(new SourceNatRules(intent, FlatNatController.TIMEOUTS, new TreeMap<>(), true, resets))
                    .toNanos();
        }
    }

    private void receive(List<NatCopy> copies) throws DatapathException {
        var _ = replicator.receive(new NatPeers.Request(copies, List.of()));
    }

    private Count count(int listener) {
        return replicator.openConnections().orElseThrow().of(MEMBER, listener);
    }

    private ConnectionQuery.Result query(ConnectionQuery query) throws Exception {
        CompletableFuture<ConnectionQuery.Result> result = replicator.query(query);
        while (!result.isDone()) {
            run(Duration.ofMillis(1));
        }
        return result.get();
    }

    private List<State> states(ConnectionFilter filter) throws Exception {
        return query(new ConnectionQuery(filter, Optional.empty(), 10, false)).page().stream()
                .map(ListedConnection::state)
                .toList();
    }

    private static ConnectionFilter bySource(NatCopy copy, Integer... listeners) {
        return new ConnectionFilter(
                new TreeSet<>(List.of(listeners)),
                new TreeSet<>(),
                Optional.empty(),
                0,
                new TreeSet<>(List.of(copy.reply().destination())),
                copy.reply().destinationPort());
    }

    private static ConnectionFilter byClient(NatCopy copy, Integer... listeners) {
        return new ConnectionFilter(
                new TreeSet<>(List.of(listeners)),
                new TreeSet<>(),
                Optional.of(Cidr.around(CLIENT, 32)),
                copy.request().sourcePort(),
                new TreeSet<>(),
                0);
    }

    private static NatCopy open(int number, int port, int node) {
        return new NatCopy(
                new Tuple(CLIENT, VIP, Tuple.TCP, 30_000 + number, port),
                new Tuple(
                        FlatFixture.member(FAMILY, 1),
                        FlatFixture.gateway(FAMILY, node),
                        Tuple.TCP,
                        port == 80 ? 8080 : port,
                        40_000 + number),
                MEMBER,
                STAMP,
                false,
                false,
                new MacAddress(0x0200_0000_0001L),
                "",
                600,
                true);
    }

    private static NatCopy closed(NatCopy open) {
        return copy(open, open.stamp(), true);
    }

    private static NatCopy copy(NatCopy open, int stamp, boolean closed) {
        return new NatCopy(open.request(), open.reply(), MEMBER, stamp, closed, closed, open.sender(), "", 600, true);
    }

    /** A switch that sends nothing, and discards what it gets. No pool has client affinity. */
    private static final class IdleSwitch implements NatSwitch {
        @Override
        public void onPacket(Runnable action) {}

        @Override
        public Optional<IncomingFrame> poll() {
            return Optional.empty();
        }

        @Override
        public long session() {
            return 0;
        }

        @Override
        public long losses() {
            return 0;
        }

        @Override
        public void execute(List<? extends PacketInResponse> requests) {}

        @Override
        public ClientTable clients() {
            return (ClientTable) Proxy.newProxyInstance(
                    ClientTable.class.getClassLoader(), new Class<?>[] {ClientTable.class}, (_, _, _) -> List.of());
        }

        @Override
        public void list(int zone, Consumer<ConntrackEntry> consumer) {}
    }
}
