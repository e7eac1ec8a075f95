package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.connection.ConnectionEntry.CARRIED;
import static io.quorumlb.ovs.connection.ConnectionEntry.CLOSED;
import static io.quorumlb.ovs.connection.ConnectionEntry.ESTABLISHED;
import static io.quorumlb.ovs.connection.TestEntries.label;
import static io.quorumlb.ovs.testbed.TrackingFixture.TAG;
import static io.quorumlb.ovs.testbed.TrackingFixture.handingOver;
import static io.quorumlb.ovs.testbed.TrackingFixture.reweighted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.connection.SweepRules;
import io.quorumlb.ovs.install.ConnectionSweeper;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.TrackingScope;
import io.quorumlb.ovs.pipeline.counter.CopyEvent;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sweeps the connection tables of two real switches, in virtual time. */
@Tag("slow")
@Timeout(600)
public class SweepPacketsTest {
    private static final int POOL = 7;
    private static final int MEMBER_2 = 72;
    private static final int PORT = 80;
    private static final int EPOCH = 5;
    private static final AtomicInteger CLIENT_PORTS = new AtomicInteger(20_000);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private final ConnectionSweeper sweeper = new ConnectionSweeper(table(1), this::nanoTime);
    private IpFamily family = IpFamily.IPV4;
    private Duration now = Duration.ZERO;

    /** The rules of an installed intent, without a node's doubts about it. */
    private record Rules(Replication replication, TrackingScope scope) implements SweepRules {
        @Override
        public boolean tracking() {
            return !scope.isEmpty();
        }

        @Override
        public Relevance relevance(ConnectionEntry entry) {
            return scope.relevance(entry);
        }

        @Override
        public boolean needsReset(ConnectionEntry entry) {
            return scope.needsReset(entry);
        }

        @Override
        public Duration tcpIdleTimeout(int pool) {
            return Duration.ofHours(1);
        }
    }

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 2);
        DirectFixture.serve(network, PORT);
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    @BeforeEach
    void emptyTheTables() {
        network.nodes().forEach(node -> node.ovs().appctl("dpctl/flush-conntrack"));
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void copyThatTheLinkDroppedArrivesByTheSweep(IpFamily tested) throws Exception {
        family = tested;
        SweepRules rules = serve(moving());
        network.disconnect(network.node(2).host());
        via(1);
        List<Greeting> connections = IntStream.range(0, 4)
                .mapToObj(_ -> network.client().connect(FlatFixture.vip(family), PORT, CLIENT_PORTS.addAndGet(3)))
                .toList();
        connections.forEach(
                connection -> assertEquals(FlatHost.OK, network.client().echo(connection, 1)));
        assertEquals(
                "member2",
                network.client().datagram(FlatFixture.vip(family), PORT, 10).server());
        network.reconnect(network.node(2).host());
        assertEquals(Set.of(), entries(2));

        pass(rules);
        Set<ConnectionEntry> copies = entries(1).stream()
                .map(entry -> withMark(entry, entry.mark() & ~CARRIED))
                .collect(Collectors.toSet());
        assertEquals(5, copies.size());
        await(() -> entries(2).equals(copies));
        assertEquals(Optional.of(4L), sweeper.counts().of(POOL, Protocol.TCP));
        assertEquals(Optional.of(1L), sweeper.counts().of(POOL, Protocol.UDP));
        await(() -> network.node(1).counted(new FlowCounterKey.Copies(CopyEvent.MADE)) >= 5
                && network.node(2).counted(new FlowCounterKey.Copies(CopyEvent.RECEIVED)) >= 5);
        assertTrue(network.node(1).datapath().readBack().otherMeters().containsKey(CopyFlows.METER.id()));
        via(2);
        connections.forEach(
                connection -> assertEquals(FlatHost.OK, network.client().echo(connection, 100)));
        connections.forEach(network.client()::reset);
        await(() -> entries(1).stream().filter(entry -> entry.is(CLOSED)).count() == 4);
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void entriesAreRestoredClosedAndDeletedWithTheirWholeLabel(IpFamily tested) throws Exception {
        family = tested;
        var _ = serve(moving());
        List<ConnectionEntry> written =
                IntStream.range(0, 70).mapToObj(this::copy).toList();
        table(1).restore(TAG + 1, written);
        assertEquals(Set.of(), entries(1));
        table(1).restore(TAG, written);
        await(() -> entries(1).equals(Set.copyOf(written)));
        for (StoredEntry stored : stored(1)) {
            assertTrue(stored.secondsLeft() > (stored.entry().protocol() == Protocol.TCP ? 200 : 0), stored::toString);
        }
        table(1).delete(written.subList(1, written.size()));
        assertEquals(Set.of(written.getFirst()), entries(1));
        table(2).send(TrackingFixture.replication(2), CopyKind.CLOSE, List.of(written.getFirst()));
        await(() -> stored(1).getFirst().entry().is(CLOSED));
        await(() -> stored(1).getFirst().secondsLeft() <= 120);
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void clientThatOnlyWaitsIsResetWhenItsMemberIsLost(IpFamily tested) throws Exception {
        family = tested;
        SweepRules before = serve(moving());
        network.router().steer(FlatFixture.vip(family), 2);
        Greeting waiting = network.farClient().connect(FlatFixture.vip(family), PORT);
        await(() -> entries(1).size() == 1);
        pass(before);
        assertEquals(FlatHost.OK, network.farClient().echo(waiting, 1));
        // A delayed ACK would provoke the reset too.
        await(() -> !network.member(2).namespace().run("ss", "-tni").contains("unacked:"));

        pass(serve(TrackingFixture.losing(
                handingOver(EPOCH, onFirst(), onSecond(), onFirst()), List.of(MEMBER_2), List.of())));
        assertEquals("ConnectionResetError", network.farClient().hear(waiting));
    }

    @Test
    void copiesAreSentNoFasterThanAPeerCanTakeThem() throws Exception {
        var _ = serve(moving());
        List<ConnectionEntry> sent =
                IntStream.range(0, 5_100).mapToObj(this::copy).toList();
        long start = System.nanoTime();
        table(1).send(TrackingFixture.replication(1), CopyKind.CLOSE, sent);
        assertTrue(System.nanoTime() - start >= Duration.ofSeconds(1).toNanos());
        // The next test must not find the peer's receive buffer full.
        await(() -> {
            table(1).send(TrackingFixture.replication(1), CopyKind.RESTORE, List.of(copy(0)));
            return entries(2).equals(Set.of(copy(0)));
        });
        assertEquals(Set.of(), entries(1));
    }

    @Test
    void entriesOutliveTheirHandoverOnlyUntilTheSweepDeletesThem() throws Exception {
        var _ = serve(moving());
        table(1).restore(TAG, List.of(copy(0), copy(2)));
        await(() -> entries(1).size() == 2);
        SweepRules ended = serve(onSecond().with(PoolTracking.IDLE));
        pass(ended);
        assertEquals(2, entries(1).size());
        now = now.plusSeconds(30);
        pass(ended);
        assertEquals(Set.of(), entries(1));
    }

    @Test
    @Tag(PrivateSwitch.USERSPACE_ONLY)
    void zonesAreConfiguredAgainWhenARestartedSwitchGetsItsFlowsBack() throws Exception {
        var _ = serve(moving());
        FlatNode node = network.node(1);
        assertConfigured(node);
        node.ovs().kill();
        node.restartSwitch();
        node.stopController();
        var _ = serve(moving());
        assertConfigured(node);

        node.ovs().appctl("dpctl/ct-enable-tcp-seq-chk");
        node.stopController();
        var _ = serve(moving());
        assertConfigured(node);
    }

    private void assertConfigured(FlatNode node) throws DatapathException {
        assertTrue(node.ovs().appctl("dpctl/ct-get-tcp-seq-chk").contains("disabled"));
        table(node.number()).restore(TAG, List.of(copy(0), copy(1), copy(64)));
        assertEquals(
                Optional.of(
                        new TrackedConnections.Usage(TrackedConnections.TABLE_MAX, 2.0 / TrackedConnections.SHARD_MAX)),
                node.datapath().trackedConnections().usage());
    }

    /** Returns a copy whose label uses all of its bits; TCP for an even number. */
    private ConnectionEntry copy(int number) {
        return new ConnectionEntry(
                number % 2 == 0 ? Protocol.TCP : Protocol.UDP,
                FlatFixture.farClient(family),
                40_000 + 2 * number,
                FlatFixture.vip(family),
                PORT,
                ESTABLISHED | MEMBER_2,
                0xfedc_8a98_7654_3210L + number,
                label(1, POOL, 0x8000_0000 + number));
    }

    private static ConnectionEntry withMark(ConnectionEntry entry, int mark) {
        return new ConnectionEntry(
                entry.protocol(),
                entry.client(),
                entry.clientPort(),
                entry.vip(),
                entry.vipPort(),
                mark,
                entry.labelHigh(),
                entry.labelLow());
    }

    private ServedPool onFirst() {
        return reweighted(FlatFixture.pool(POOL, Forwarding.DIRECT, family, PORT, 1, 2), 256, 10, 0);
    }

    private ServedPool onSecond() {
        return reweighted(onFirst(), 256, 0, 10);
    }

    private ServedPool moving() {
        return handingOver(EPOCH, onFirst(), onSecond());
    }

    /** Installs the pool on both nodes, and returns the rules of the first. */
    private SweepRules serve(ServedPool pool) throws DatapathException {
        SwitchIntent intent = FlatFixture.intent(1, listeners(), List.of(pool)).with(TrackingFixture.replication(1));
        network.node(1).install(intent);
        network.node(2)
                .install(FlatFixture.intent(2, listeners(), List.of(pool)).with(TrackingFixture.replication(2)));
        return new Rules(TrackingFixture.replication(1), new TrackingScope(intent));
    }

    private List<SwitchIntent.ServedListener> listeners() {
        return List.of(
                TestIntents.listener(1, POOL, FlatFixture.vip(family), Traffic.port(Protocol.TCP, PORT)),
                TestIntents.listener(2, POOL, FlatFixture.vip(family), Traffic.port(Protocol.UDP, PORT)));
    }

    private void via(int node) {
        network.client().steer(FlatFixture.vip(family), node);
    }

    private long nanoTime() {
        return now.toNanos();
    }

    private void pass(SweepRules rules) throws DatapathException {
        for (int part = 0; part < table(1).parts(); part++) {
            Duration delay = sweeper.step(rules);
            now = now.plus(delay);
        }
    }

    private static ConnectionTable table(int node) {
        return network.node(node).datapath().connections();
    }

    private static List<StoredEntry> stored(int node) throws DatapathException {
        return TrackingFixture.stored(table(node));
    }

    private static Set<ConnectionEntry> entries(int node) throws DatapathException {
        return stored(node).stream().map(StoredEntry::entry).collect(Collectors.toSet());
    }

    private static void await(Callable<Boolean> condition) {
        Conditions.await(condition, () -> stored(1) + " and " + stored(2));
    }
}
