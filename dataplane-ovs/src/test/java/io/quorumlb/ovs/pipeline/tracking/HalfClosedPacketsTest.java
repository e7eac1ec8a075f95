package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.testbed.TrackingFixture.handingOver;
import static io.quorumlb.ovs.testbed.TrackingFixture.reweighted;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.connection.SweepRules;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.install.ConnectionSweeper;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.TrackingScope;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Half-closed connections on two real switches. Requests pass node 1 until the VIP
 * moves, and the replies of {@code nat} pools pass node 2.
 */
@Tag("slow")
@Timeout(600)
public class HalfClosedPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 80;
    private static final int RESPONSE_BYTES = 300_000;
    private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);
    private static final int SILENCE_SECONDS = 600;
    private static final List<Integer> NODES = List.of(1, 2);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private final List<ConnectionSweeper> sweepers = NODES.stream()
            .map(node -> new ConnectionSweeper(table(node), System::nanoTime))
            .toList();
    private final List<SweepRules> rules = new ArrayList<>();

    /** The last packets of an earlier test can leave entries from other ports. */
    private final Set<Integer> clientPorts = new TreeSet<>();

    private Mode mode = Mode.NAT;
    private IpFamily family = IpFamily.IPV4;

    enum Mode {
        DIRECT,
        NAT,
        /** The client uses the second of two listeners, whose replies need their entry. */
        SHARED_PORT
    }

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
            return IDLE_TIMEOUT;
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

    @ParameterizedTest
    @CsvSource({"DIRECT,IPV4", "DIRECT,IPV6", "NAT,IPV4", "NAT,IPV6", "SHARED_PORT,IPV4", "SHARED_PORT,IPV6"})
    void entryOutlastsALongSilenceAndAMoveOfTheVip(Mode tested, IpFamily addresses) throws DatapathException {
        prepare(tested, addresses);
        serve(handingOver(1, on(1), on(2)));
        Greeting connection = halfClose();
        sweep();
        awaitLastingEntries(1);
        network.router().steer(vip(), 2);
        assertResponseArrives(connection);
        if (mode == Mode.DIRECT) {
            // No node sees the member's FIN, so the sweep releases the entry after the idle timeout.
            awaitLastingEntries(1);
            for (int node : NODES) {
                table(node)
                        .receive(
                                TrackingFixture.TAG,
                                CopyKind.FINISH,
                                List.of(stored(node).getFirst().entry()));
            }
        }
        awaitLastingEntries(0);
    }

    @ParameterizedTest
    @CsvSource({"NAT,IPV4", "SHARED_PORT,IPV4"})
    void responseArrivesIfTheDrainFollowsTheFin(Mode tested, IpFamily addresses) throws DatapathException {
        prepare(tested, addresses);
        serve(mode == Mode.NAT ? handingOver(1, on(1), on(2)) : on(2).with(PoolTracking.IDLE));
        Greeting connection = halfClose();
        sweep();
        serve(mode == Mode.NAT ? handingOver(1, on(1), on(2), on(1)) : handingOver(1, on(2), on(1)));
        sweep();
        awaitLastingEntries(1);
        assertResponseArrives(connection);
        awaitLastingEntries(0);
    }

    @ParameterizedTest
    @CsvSource({"NAT,IPV4", "NAT,IPV6", "SHARED_PORT,IPV4"})
    void finishedConnectionsAreNotHeld(Mode tested, IpFamily addresses) throws DatapathException {
        prepare(tested, addresses);
        serve(handingOver(1, on(1), on(2)));
        List<Greeting> connections =
                IntStream.range(0, 4).mapToObj(_ -> connect()).toList();
        awaitEntries(4, entry -> entry.is(ConnectionEntry.ESTABLISHED));
        client().reset(connections.get(0));
        member().abort(connections.get(1));
        member().hangUp(connections.get(2));
        awaitEntries(3, entry -> entry.is(ConnectionEntry.FINISHED));
        // The client of the third connection may still send.
        awaitLastingEntries(2);
        client().finish(connections.get(2));
        linger(connections.get(3));
        awaitEntries(4, entry -> entry.is(ConnectionEntry.CLOSED));
        assertResponseArrives(connections.get(3));
        awaitEntries(4, ConnectionEntry::hasEnded);
        sweep();
        awaitLastingEntries(0);
    }

    @ParameterizedTest
    @CsvSource({"DIRECT,IPV4", "SHARED_PORT,IPV6"})
    void resetByTheClientReleasesAHeldEntry(Mode tested, IpFamily addresses) throws DatapathException {
        prepare(tested, addresses);
        serve(handingOver(1, on(1), on(2)));
        Greeting connection = halfClose();
        sweep();
        awaitLastingEntries(1);
        client().reset(connection);
        awaitEntries(1, ConnectionEntry::hasEnded);
        sweep();
        awaitLastingEntries(0);
    }

    private void prepare(Mode tested, IpFamily addresses) {
        mode = tested;
        family = addresses;
        for (FlatNode node : network.nodes()) {
            node.ovs().appctl("dpctl/flush-conntrack");
            // Open vSwitch 3.1.0 can keep the old actions of a megaflow that has outlived several configurations.
            node.ovs().appctl("revalidator/purge");
        }
        network.node(2).redirect(new TreeSet<>(List.of(FlatFixture.farClient(family))));
        network.router().steer(vip(), 1);
        IpAddress gateway = FlatFixture.gateway(family, 2);
        member().steer(gateway, 2);
        String client = FlatFixture.farClient(family).toString();
        member().namespace().ip("route", "replace", client, "via", gateway.toString());
        if (mode == Mode.DIRECT) {
            member().namespace().ip("route", "del", client);
        }
    }

    private Greeting connect() {
        Greeting connection = client().connect(vip(), PORT);
        assertEquals(member().name(), connection.server());
        clientPorts.add(connection.clientPort());
        return connection;
    }

    private Greeting halfClose() {
        Greeting connection = connect();
        awaitEntries(1, entry -> entry.is(ConnectionEntry.ESTABLISHED));
        linger(connection);
        awaitEntries(1, entry -> entry.is(ConnectionEntry.CLOSED));
        return connection;
    }

    private static void linger(Greeting connection) {
        assertEquals(FlatHost.OK, member().result("linger", connection.clientPort()));
        assertEquals(FlatHost.OK, client().result("shut", connection.id()));
    }

    private static void assertResponseArrives(Greeting connection) {
        assertEquals(FlatHost.OK, member().result("respond", connection.clientPort(), RESPONSE_BYTES));
        assertEquals(String.valueOf(RESPONSE_BYTES), client().result("drain", connection.id(), Await.HANG.toSeconds()));
    }

    /** Waits until each node has this many entries that outlast ten minutes, each with its reply entry. */
    private void awaitLastingEntries(long count) {
        for (int node : NODES) {
            Conditions.await(
                    () -> stored(node).stream()
                                            .filter(stored -> stored.secondsLeft() > SILENCE_SECONDS)
                                            .count()
                                    == count
                            && lastingReplyEntries(node) == (mode == Mode.SHARED_PORT ? count : 0),
                    () -> "node " + node + ": " + network.node(node).ovs().appctl("dpctl/dump-conntrack", "-s"));
        }
    }

    private long lastingReplyEntries(int node) {
        String zone = "zone=" + new ConntrackZones.Unconfigured().established();
        return Pattern.compile("sport=(\\d+).*timeout=(\\d+)")
                .matcher(network.node(node).ovs().appctl("dpctl/dump-conntrack", "-s", zone))
                .results()
                .filter(entry -> clientPorts.contains(Integer.parseInt(entry.group(1)))
                        && Integer.parseInt(entry.group(2)) > SILENCE_SECONDS)
                .count();
    }

    private void awaitEntries(long count, Predicate<ConnectionEntry> condition) {
        for (int node : NODES) {
            Conditions.await(
                    () -> stored(node).stream()
                                    .map(StoredEntry::entry)
                                    .filter(condition)
                                    .count()
                            == count,
                    () -> "node " + node + ": " + stored(node));
        }
    }

    /** Makes one pass on each node. */
    private void sweep() throws DatapathException {
        for (int node : NODES) {
            for (int part = 0; part < table(node).parts(); part++) {
                var _ = sweepers.get(node - 1).step(rules.get(node - 1));
            }
        }
    }

    private ServedPool on(int member) {
        ServedPool pool =
                FlatFixture.pool(POOL, mode == Mode.DIRECT ? Forwarding.DIRECT : Forwarding.NAT, family, PORT, 1, 2);
        return reweighted(pool, 256, member == 1 ? 10 : 0, member == 2 ? 10 : 0);
    }

    private void serve(ServedPool pool) throws DatapathException {
        List<ServedListener> listeners = IntStream.rangeClosed(0, mode == Mode.SHARED_PORT ? 1 : 0)
                .mapToObj(number -> TestIntents.listener(
                        1 + number, POOL, FlatFixture.vip(family, number), Traffic.port(Protocol.TCP, PORT)))
                .toList();
        rules.clear();
        for (FlatNode node : network.nodes()) {
            SwitchIntent intent = TrackingFixture.intent(node.number(), listeners, List.of(pool));
            node.install(intent);
            rules.add(new Rules(TrackingFixture.replication(node.number()), new TrackingScope(intent)));
        }
    }

    private IpAddress vip() {
        return FlatFixture.vip(family, mode == Mode.SHARED_PORT ? 1 : 0);
    }

    private static FlatHost client() {
        return network.farClient();
    }

    private static FlatHost member() {
        return network.member(2);
    }

    private static ConnectionTable table(int node) {
        return network.node(node).datapath().connections();
    }

    private List<StoredEntry> stored(int node) throws DatapathException {
        return TrackingFixture.stored(table(node)).stream()
                .filter(stored -> clientPorts.contains(stored.entry().clientPort()))
                .toList();
    }
}
