package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.testbed.Conditions.await;
import static io.quorumlb.ovs.testbed.TrackingFixture.handingOver;
import static io.quorumlb.ovs.testbed.TrackingFixture.reweighted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Carries real connections through changes on three switches without controllers. The client's neighbour entry chooses
 * the node, and the members of the direct pools reply to the client.
 */
@Tag("slow")
@Timeout(600)
public class ConnectionTablePacketsTest {
    private static final int POOL = 7;
    private static final int OTHER_POOL = 8;
    private static final int MEMBER_1 = 71;
    private static final int MEMBER_2 = 72;
    private static final int PORT = 80;
    private static final int SLOTS = 256;
    private static final int CONNECTIONS = 12;
    private static final String RESET = "ConnectionResetError";
    private static final Set<String> FIRST = Set.of("member1");
    private static final Set<String> SECOND = Set.of("member2");

    /** Each test has its own epochs and client ports, because the entries of earlier tests stay. */
    private static final AtomicInteger EPOCHS = new AtomicInteger();

    private static final AtomicInteger CLIENT_PORTS = new AtomicInteger(20_000);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private final int epoch = EPOCHS.incrementAndGet();
    private final List<Greeting> opened = new ArrayList<>();
    private IpFamily family = IpFamily.IPV4;
    private SlotFunction function = SlotFunction.MULTIPATH;

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 3);
        DirectFixture.serve(network, PORT);
    }

    /** Their delayed ACKs would reach the next test's counters. */
    @AfterEach
    void resetConnections() {
        opened.forEach(network.client()::reset);
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void connectionsSurviveAnyNumberOfChangesOnEveryNode(IpFamily tested) throws DatapathException {
        family = tested;
        serve(idle(onFirst()));
        List<Greeting> older = connect(1, FIRST);
        serve(handingOver(epoch, onFirst(), onSecond()));
        List<Greeting> interim = connect(1, SECOND);
        serve(handingOver(epoch, onFirst(), onSecond(), onFirst()));
        List<Greeting> newer = connect(2, FIRST);
        serve(handingOver(epoch, onFirst(), onSecond()));
        awaitCopies(interim, newer);
        for (int node = 3; node >= 1; node--) {
            assertAlive(node, older, interim, newer);
        }
        assertEquals(FlatHost.OK, network.client().echo(interim.getFirst(), 300_000));
    }

    @Test
    void connectionsSurviveChangesOfTheFailOpenTable() throws DatapathException {
        failOpen(Protocol.TCP, onFirst(), PoolTracking.IDLE);
        List<Greeting> older = connect(1, FIRST);
        PoolTracking tracking = handingOver(epoch, onFirst())
                .tracking()
                .withFailOpenOwners(Optional.of(onFirst().table().spread(2 * SLOTS)));
        failOpen(Protocol.TCP, onSecond(), tracking);
        List<Greeting> interim = connect(1, SECOND);
        assertAlive(2, older);
        failOpen(Protocol.TCP, onFirst(), tracking);
        awaitCopies(interim);
        assertAlive(3, older, interim);
    }

    @Test
    void nodeThatHasNotInstalledTheChangeYetStillRecordsItsConnections() throws DatapathException {
        serve(idle(onFirst()));
        network.node(1).install(intent(1, listeners(), handingOver(epoch, onFirst(), onSecond())));
        List<Greeting> newer = connect(1, SECOND);
        List<Greeting> onStaleNode = connect(2, FIRST);
        serve(handingOver(epoch, onFirst(), onSecond()));
        awaitCopies(newer);
        assertAlive(2, newer);
        assertAlive(3, onStaleNode);
    }

    @Test
    void entriesOfAnEarlierHandoverDoNotCount() throws DatapathException {
        serve(handingOver(epoch, onFirst(), onSecond()));
        List<Greeting> earlier = connect(1, SECOND);
        serve(idle(onSecond()));
        earlier.forEach(network.client()::reset);
        serve(idle(onFirst()));
        List<Greeting> samePorts = reconnect(earlier, FIRST);
        serve(handingOver(EPOCHS.incrementAndGet(), onFirst(), onSecond()));
        assertAlive(1, samePorts);
    }

    @Test
    void reusedPortGoesToThePresentOwnerAndReplacesTheCopies() throws DatapathException {
        serve(handingOver(epoch, onFirst(), onSecond(), onFirst()));
        List<Greeting> closed = connect(1, FIRST);
        closed.forEach(network.client()::reset);
        serve(handingOver(epoch, onFirst(), onSecond()));
        List<Greeting> samePorts = reconnect(closed, SECOND);
        awaitCopies(samePorts);
        assertAlive(2, samePorts);
        for (FlatNode node : network.nodes()) {
            samePorts.forEach(connection -> assertTrue(timeout(node, connection) > 200, "an established entry lasts"));
        }
    }

    @Test
    void closedConnectionsExpireSoonOnEveryNode() throws DatapathException {
        serve(handingOver(epoch, onFirst(), onSecond()));
        List<Greeting> connections = connect(1, SECOND);
        awaitCopies(connections);
        network.client().finish(connections.getFirst());
        network.client().reset(connections.getLast());
        for (FlatNode node : network.nodes()) {
            await(() -> timeout(node, connections.getFirst()) <= 120 && timeout(node, connections.getLast()) <= 120);
            assertTrue(timeout(node, connections.get(1)) > 200);
        }
    }

    @Test
    void connectionsOfALostMemberAreReset() throws DatapathException {
        serve(idle(onFirst()));
        List<Greeting> older = connect(1, FIRST);
        serve(handingOver(epoch, onFirst(), onSecond(), onFirst()));
        List<Greeting> recorded = connect(1, FIRST);
        serve(TrackingFixture.losing(handingOver(epoch, onFirst(), onSecond()), List.of(MEMBER_1), List.of()));
        assertEquals(RESET, network.client().echo(older.getFirst(), 1));
        assertEquals(RESET, network.client().echo(recorded.getFirst(), 1));
        ServedPool pool = handingOver(epoch, onFirst(), onSecond());
        serve(pool.with(List.of(pool.members().getLast())));
        assertEquals(RESET, network.client().echo(older.getLast(), 1));
        assertEquals(RESET, network.client().echo(recorded.getLast(), 1));
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void failedMemberKeepsItsConnectionsButNotItsUnansweredHandshakes(IpFamily tested) throws DatapathException {
        family = tested;
        ServedPool returned = handingOver(epoch, onFirst(), onSecond(), onFirst());
        serve(returned);
        List<Greeting> established = connect(1, FIRST);
        ServedMember first = returned.members().getFirst();
        var unplugged = new ServedMember(
                first.id(),
                first.address(),
                first.port(),
                first.segment(),
                Optional.of(MacAddress.parse("02:00:00:00:de:ad")));
        serve(returned.with(List.of(unplugged, returned.members().getLast())));
        int port = CLIENT_PORTS.incrementAndGet();
        assertEquals(
                FlatHost.TIMEOUT,
                network.client().result("open", FlatFixture.vip(family), PORT, FlatNetwork.SLOWNESS, port));

        serve(TrackingFixture.losing(handingOver(epoch, onFirst(), onSecond()), List.of(), List.of(MEMBER_1)));

        assertAlive(1, at(SECOND, List.of(openFrom(port))), established);
    }

    /** Without entries, the switch cannot tell member 1's connections from those that member 2 accepted meanwhile. */
    @Test
    void silentSuccessorDelaysTheResetOfALostMembersConnections() throws DatapathException {
        serve(idle(onFirst()));
        List<Greeting> connections = connect(1, FIRST);
        Greeting busy = connections.getFirst();
        ServedMember second = onFirst().members().getLast();
        var unplugged = new ServedMember(
                second.id(),
                second.address(),
                second.port(),
                second.segment(),
                Optional.of(MacAddress.parse("02:00:00:00:de:ad")));

        // Member 1 has lost its slots to member 2, and gets them back when that fails.
        serve(handingOver(epoch, onSecond(), onFirst())
                .with(List.of(onFirst().members().getFirst(), unplugged)));
        assertEquals(FlatHost.TIMEOUT, network.client().result("echo", busy.id(), 1, 1));

        ServedPool released = handingOver(epoch, onFirst(), onSecond(), onFirst());
        serve(TrackingFixture.losing(released, List.of(MEMBER_2), List.of()));
        assertEquals(FlatHost.OK, network.client().hear(busy));
        assertAlive(1, connections);

        serve(released);
        assertEquals(RESET, network.client().echo(busy, 1));
        assertAlive(1, connections.subList(1, CONNECTIONS));
    }

    @Test
    void emptyPoolKeepsItsConnectionsAndOpensNone() throws DatapathException {
        serve(idle(onFirst()));
        List<Greeting> older = connect(1, FIRST);
        serve(handingOver(epoch, onFirst(), onSecond()));
        List<Greeting> newer = connect(1, SECOND);
        serve(handingOver(epoch, onFirst(), onSecond(), reweighted(onFirst(), SLOTS, 0, 0)));
        assertAlive(1, older, newer);
        assertEquals(FlatHost.TIMEOUT, network.client().attempt(FlatFixture.vip(family), PORT));
    }

    @ParameterizedTest
    @MethodSource("slotFunctions")
    void fewerSlotsBreakNoConnection(SlotFunction tested) throws DatapathException {

        function = tested;
        ServedPool many = reweighted(onFirst(), 1024, 10, 10);
        serve(idle(many));
        List<Greeting> older = open(1, 3 * CONNECTIONS);
        serve(handingOver(epoch, many, reweighted(many, SLOTS, 10, 10)));
        List<Greeting> newer = open(1, 3 * CONNECTIONS);
        assertAlive(1, older, newer);
        serve(idle(reweighted(many, SLOTS, 10, 10)));
        assertAlive(1, newer);
        assertTrue(older.stream()
                .anyMatch(connection -> network.client().echo(connection, 1).equals(RESET)));
    }

    @ParameterizedTest
    @MethodSource("slotFunctions")
    void listenerMovesToAnotherPoolDuringADrain(SlotFunction tested) throws DatapathException {
        function = tested;
        ServedPool both = reweighted(onFirst(), SLOTS, 10, 10);
        serve(idle(both));
        List<Greeting> older = open(1, 2 * CONNECTIONS);
        ServedPool draining = handingOver(epoch, both, onSecond());
        serve(draining);
        List<Greeting> interim = connect(1, SECOND);
        ServedPool other = handingOver(epoch, FlatFixture.pool(OTHER_POOL, Forwarding.DIRECT, family, PORT, 1));
        serve(
                List.of(listener(1, OTHER_POOL, Protocol.TCP)
                        .with(TrackingFixture.movedFrom(function, POOL, OTHER_POOL))),
                draining,
                other);
        List<Greeting> newer = connect(2, FIRST);
        awaitCopies(newer);
        assertAlive(3, older, interim, newer);
    }

    @Test
    void listenerThatRejectsNewClientsKeepsItsConnections() throws DatapathException {
        serve(idle(onFirst()));
        List<Greeting> older = connect(1, FIRST);
        ServedPool pool = handingOver(epoch, onFirst());
        var empty = new ServedPool(
                POOL,
                2,
                pool.digest(),
                pool.table(),
                pool.members(),
                Optional.empty(),
                SwitchIntent.PoolStatus.EMPTY,
                Forwarding.DIRECT,
                pool.tracking());
        var rejecting = new ServedListener(
                1,
                POOL,
                FlatFixture.vip(family),
                Traffic.port(Protocol.TCP, PORT),
                HashFields.FIVE_TUPLE,
                new EmptyPolicy.Reject(),
                Optional.empty(),
                false);
        serve(List.of(rejecting.with(TrackingFixture.movedFrom(POOL))), empty);
        assertAlive(1, older);
        assertEquals(FlatHost.REFUSED, network.client().rejection(FlatFixture.vip(family), PORT));
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void udpFlowsStayWhileActiveAndMoveWhenTheirMemberFails(IpFamily tested) throws DatapathException {
        family = tested;
        int older = CLIENT_PORTS.incrementAndGet();
        int newer = CLIENT_PORTS.incrementAndGet();
        ServedPool draining = handingOver(epoch, onFirst(), onSecond());
        serve(TrackingFixture.learning(draining));
        assertEquals("member1", datagram(1, older));
        serve(draining);
        await(() -> entry(network.node(2), "udp", older).isPresent());
        assertEquals("member1", datagram(2, older));
        assertEquals("member2", datagram(2, newer));
        serve(TrackingFixture.losing(draining, List.of(), List.of(MEMBER_1)));
        assertEquals("member2", datagram(2, older));
        serve(draining);
        await(() -> entry(network.node(1), "udp", older)
                .filter(line -> member(line) == MEMBER_2)
                .isPresent());
        assertEquals("member2", datagram(1, older));
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void udpFlowDoesNotReturnToItsMemberOfAnEarlierHandover(IpFamily tested) throws DatapathException {
        family = tested;
        int port = CLIENT_PORTS.incrementAndGet();
        serve(TrackingFixture.learning(handingOver(epoch, onFirst(), onSecond())));
        assertEquals("member1", datagram(1, port));
        await(() -> entry(network.node(2), "udp", port).isPresent());
        serve(idle(onSecond()));
        assertEquals("member2", datagram(1, port));
        ServedPool returned = handingOver(EPOCHS.incrementAndGet(), onSecond(), onFirst());
        serve(TrackingFixture.learning(returned));
        assertEquals("member2", datagram(1, port));
        serve(returned);
        await(() -> entry(network.node(2), "udp", port)
                .filter(line -> member(line) == MEMBER_2)
                .isPresent());
        assertEquals("member2", datagram(2, port));
    }

    @Test
    void udpFlowOfAFailOpenListenerStaysWhenAllMembersDrain() throws DatapathException {
        int port = CLIENT_PORTS.incrementAndGet();
        ServedPool drained = handingOver(epoch, onFirst(), reweighted(onFirst(), SLOTS, 0, 0));
        failOpen(Protocol.UDP, drained, TrackingFixture.learning(drained).tracking());
        assertEquals("member1", datagram(1, port));
        failOpen(Protocol.UDP, drained, drained.tracking());
        assertEquals("member1", datagram(1, port));
    }

    @Test
    void udpFlowWhoseEntryAndPreviousOwnerAreLostGoesToTheOwner() throws DatapathException {
        int port = CLIENT_PORTS.incrementAndGet();
        ServedPool learning = TrackingFixture.learning(handingOver(epoch, onFirst(), onSecond()));
        serve(learning);
        assertEquals("member1", datagram(1, port));
        serve(TrackingFixture.losing(learning, List.of(), List.of(MEMBER_1)));
        assertEquals("member2", datagram(1, port));
    }

    @Test
    void copiesNeedThePeersAddressAndTheTag() throws DatapathException {
        ServedPool draining = handingOver(epoch, onFirst(), onSecond());
        serve(draining);
        Replication second = TrackingFixture.replication(2);
        Replication third = TrackingFixture.replication(3);
        network.node(2)
                .install(intent(2, listeners(), draining)
                        .with(new Replication(TrackingFixture.TAG ^ 1, second.receivers(), second.senders(), false)));
        network.node(3)
                .install(intent(3, listeners(), draining)
                        .with(new Replication(
                                TrackingFixture.TAG,
                                third.receivers(),
                                List.of(third.senders().getLast()),
                                false)));
        List<Greeting> uncopied = connect(1, SECOND);
        assertAlive(1, uncopied);
        for (int node = 2; node <= 3; node++) {
            via(node);
            assertEquals(RESET, network.client().echo(uncopied.get(node), 1));
        }
    }

    @Test
    void fillingNodeDropsUnknownPacketsInsteadOfGuessing() throws DatapathException {
        ServedPool draining = handingOver(epoch, onFirst(), onSecond());
        serve(draining);
        network.node(2).install(FlatFixture.intent(2, List.of(), List.of()));
        List<Greeting> missed = connect(1, SECOND);
        assertAlive(1, missed);
        network.node(2)
                .install(intent(2, listeners(), draining)
                        .with(TrackingFixture.replication(2).withFilling(true)));
        assertAlive(2, connect(2, SECOND));
        assertEquals(
                FlatHost.TIMEOUT,
                network.client().result("echo", missed.getFirst().id(), 1, 0.4));
        assertAlive(1, missed);
    }

    @Test
    void fullTableSendsNewConnectionsToThePreviousOwner() throws DatapathException {
        // Linux has one limit for the whole host; the next test covers it.
        if (PrivateSwitch.onKernel()) {
            return;
        }
        serve(handingOver(epoch, onFirst(), onSecond()));
        limitZones(10_000);
        // One connection for each zone.
        List<Greeting> recorded = Stream.iterate(30_000, port -> port + 2)
                .limit(ConntrackZones.SHARDS)
                .map(port -> openFrom(port))
                .toList();
        limitZones(1);
        try {
            assertAlive(1, recorded, connect(1, FIRST));
        } finally {
            limitZones(10_000);
        }
    }

    @Test
    void crowdedKernelTableKeepsItsEntriesAndMakesNewOnesEvictable() throws DatapathException {
        ServedPool draining = handingOver(epoch, onFirst(), onSecond());
        serve(draining);
        List<Greeting> earlier = connect(1, SECOND);
        awaitCopies(earlier);
        for (FlatNode node : network.nodes()) {
            Replication paths = TrackingFixture.replication(node.number());
            node.install(intent(node.number(), listeners(), draining)
                    .with(new Replication(paths.tag(), paths.receivers(), paths.senders(), false, true)));
        }
        List<Greeting> later = connect(1, SECOND);
        awaitCopies(later);
        assertAlive(2, earlier, later);
        if (PrivateSwitch.onKernel()) {
            for (FlatNode node : network.nodes()) {
                assertTrue(entry(node, "tcp", earlier.getLast().clientPort())
                        .orElseThrow()
                        .contains("ASSURED"));
                assertFalse(entry(node, "tcp", later.getLast().clientPort())
                        .orElseThrow()
                        .contains("ASSURED"));
            }
        }
    }

    @Test
    void divertedPacketsAndTheConnectionsOfADrainingMemberAreCounted() throws DatapathException {
        serve(idle(onFirst()));
        List<Greeting> older = connect(1, FIRST);
        serve(handingOver(epoch, onFirst(), onSecond()));
        assertAlive(1, connect(1, SECOND));
        assertEquals(0, counted(new FlowCounterKey.Older(POOL)));
        older.forEach(connection -> assertEquals(FlatHost.OK, network.client().echo(connection, 1)));
        assertAlive(1, older);
        network.client().finish(older.getFirst());
        network.client().reset(older.getLast());
        await(() -> counted(new FlowCounterKey.Ended(MEMBER_1)) == 2);
        assertEquals(CONNECTIONS, counted(new FlowCounterKey.Heard(MEMBER_1)));
        assertTrue(counted(new FlowCounterKey.Older(POOL)) >= 2 * CONNECTIONS);
    }

    /** Returns the functions on which the switches agree. */
    static List<SlotFunction> slotFunctions() {
        return List.of(
                SlotFunction.MULTIPATH, PrivateSwitch.onKernel() ? SlotFunction.PACKET_MARK : SlotFunction.DP_HASH);
    }

    private ServedPool onFirst() {
        return reweighted(FlatFixture.pool(POOL, Forwarding.DIRECT, family, PORT, 1, 2), SLOTS, 10, 0);
    }

    private ServedPool onSecond() {
        return reweighted(onFirst(), SLOTS, 0, 10);
    }

    private static ServedPool idle(ServedPool pool) {
        return pool.with(PoolTracking.IDLE);
    }

    private ServedListener listener(int id, int pool, Protocol protocol) {
        return TestIntents.listener(id, pool, FlatFixture.vip(family), Traffic.port(protocol, PORT));
    }

    private List<ServedListener> listeners() {
        return List.of(listener(1, POOL, Protocol.TCP), listener(2, POOL, Protocol.UDP));
    }

    private SwitchIntent intent(int node, List<ServedListener> listeners, ServedPool... pools) {
        return FlatFixture.intent(node, listeners, List.of(pools))
                .withSlotFunction(function)
                .with(TrackingFixture.replication(node));
    }

    private void serve(ServedPool pool) throws DatapathException {
        serve(listeners(), pool);
    }

    private void serve(List<ServedListener> listeners, ServedPool... pools) throws DatapathException {
        for (FlatNode node : network.nodes()) {
            node.install(intent(node.number(), listeners, pools));
        }
        via(1);
    }

    /** Serves an empty pool whose fail-open table is the table of the given pool. */
    private void failOpen(Protocol protocol, ServedPool enabled, PoolTracking tracking) throws DatapathException {
        ServedListener plain = listener(1, POOL, protocol);
        SlotTable empty = reweighted(enabled, SLOTS, 0, 0).table();
        serve(
                List.of(new ServedListener(
                        1,
                        POOL,
                        plain.vip(),
                        plain.traffic(),
                        plain.hash(),
                        new EmptyPolicy.FailOpen(),
                        Optional.empty(),
                        false)),
                new ServedPool(
                        POOL,
                        1,
                        empty.digest(),
                        empty,
                        enabled.members(),
                        Optional.of(enabled.table()),
                        SwitchIntent.PoolStatus.EMPTY,
                        enabled.forwarding(),
                        tracking));
    }

    private void via(int node) {
        network.client().steer(FlatFixture.vip(family), node);
    }

    private Greeting openFrom(int clientPort) {
        opened.add(network.client().connect(FlatFixture.vip(family), PORT, clientPort));
        return opened.getLast();
    }

    private List<Greeting> open(int node, int count) {
        via(node);
        return Stream.generate(() -> openFrom(CLIENT_PORTS.incrementAndGet()))
                .limit(count)
                .toList();
    }

    /** Opens connections through a node, which must reach the given members. */
    private List<Greeting> connect(int node, Set<String> members) {
        return at(members, open(node, CONNECTIONS));
    }

    private List<Greeting> reconnect(List<Greeting> closed, Set<String> members) {
        return at(
                members, closed.stream().map(old -> openFrom(old.clientPort())).toList());
    }

    private static List<Greeting> at(Set<String> members, List<Greeting> connections) {
        assertEquals(members, connections.stream().map(Greeting::server).collect(Collectors.toSet()));
        return connections;
    }

    private String datagram(int node, int clientPort) {
        via(node);
        return network.client()
                .result("udp", FlatFixture.vip(family), PORT, 10, 20 * FlatNetwork.SLOWNESS, clientPort)
                .split(" ", -1)[1];
    }

    @SafeVarargs
    private void assertAlive(int node, List<Greeting>... groups) {
        via(node);
        for (List<Greeting> group : groups) {
            group.forEach(connection -> assertEquals(
                    FlatHost.OK, network.client().echo(connection, 100), connection + " through node " + node));
        }
    }

    /** Waits until every node has the last connection of each group, and with it the earlier ones. */
    @SafeVarargs
    private static void awaitCopies(List<Greeting>... groups) {
        for (List<Greeting> group : groups) {
            for (FlatNode node : network.nodes()) {
                await(() -> timeout(node, group.getLast()) > 200);
            }
        }
    }

    private static Optional<String> entry(FlatNode node, String protocol, int clientPort) {
        return node.ovs()
                .appctl("dpctl/dump-conntrack", "-m", "-s")
                .lines()
                .filter(line -> line.startsWith(protocol)
                        && line.contains("sport=%d,dport=%d".formatted(clientPort, PORT))
                        && line.contains("mark="))
                .findFirst();
    }

    private static long number(String name, String entry) {
        Matcher value = Pattern.compile(name + "=(\\d+)").matcher(entry);
        return value.find() ? Long.parseLong(value.group(1)) : 0;
    }

    private static long member(String entry) {
        return number("mark", entry) & 0xff_ffff;
    }

    /** Returns the seconds until a connection's entry expires; 0 without one. */
    private static long timeout(FlatNode node, Greeting connection) {
        return entry(node, "tcp", connection.clientPort())
                .map(line -> number("timeout", line))
                .orElse(0L);
    }

    private static void limitZones(int limit) {
        network.node(1)
                .ovs()
                .appctl(Stream.concat(
                                Stream.of("dpctl/ct-set-limits"),
                                new ConntrackZones.Unconfigured()
                                        .table(DatapathType.NETDEV).stream()
                                                .map(zone -> "zone=%d,limit=%d".formatted(zone, limit)))
                        .toArray(String[]::new));
    }

    private static long counted(FlowCounterKey key) {
        network.node(1).ovs().appctl("revalidator/wait");
        return network.node(1).counted(key);
    }
}
