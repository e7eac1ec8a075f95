package io.quorumlb.ovs.pipeline.affinity;

import static io.quorumlb.ovs.testbed.Conditions.await;
import static io.quorumlb.ovs.testbed.TrackingFixture.handingOver;
import static io.quorumlb.ovs.testbed.TrackingFixture.reweighted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.ClientSweeper;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends the packets of one client with affinity through two switches without controllers. The client is behind the
 * router, whose neighbour entry chooses the node.
 */
@Tag("slow")
@Timeout(600)
public class AffinityPacketsTest {
    private static final int CONTROL = 21;
    private static final int DATA = 5000;
    private static final int SLOTS = 256;
    private static final String FIRST = "member1";
    private static final String SECOND = "member2";
    private static final AtomicInteger POOLS = new AtomicInteger();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private final int pool = POOLS.incrementAndGet();
    private Forwarding mode = Forwarding.DIRECT;
    private IpFamily family = IpFamily.IPV4;
    private Duration timeout = Duration.ofMinutes(10);

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 2);
        if (!PrivateSwitch.onKernel()) {
            network.nodes().forEach(node -> node.ovs().appctl("dpctl/ct-disable-tcp-seq-chk"));
        }
        // On a dedicated link the switch receives the replies of a nat pool without a filter.
        network.node(1)
                .redirect(new TreeSet<>(
                        Stream.of(IpFamily.values()).map(FlatFixture::farClient).toList()));
        for (FlatHost member : network.members().subList(0, 2)) {
            member.serve(CONTROL);
            member.serve(DATA);
        }
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"NAT,IPV4", "NAT,IPV6", "DIRECT,IPV4", "DIRECT,IPV6", "SOURCE_NAT,IPV4", "SOURCE_NAT,IPV6"})
    void clientKeepsItsMemberAcrossListenersAndNodesUntilTheMemberFails(Forwarding testedMode, IpFamily testedFamily)
            throws Exception {
        mode = testedMode;
        family = testedFamily;
        prepareMembers();
        serve(idle(onFirst()), 1, 2);
        Greeting control = connect(1, CONTROL, FIRST);
        awaitEntry(2, 1);

        // The slot moves, and the first member is drained.
        serve(moved(), 1, 2);
        connect(2, DATA, FIRST);
        assertEquals(FIRST, datagram(2));
        assertTrue(diverted(2) > 0);

        // It fails its check but keeps its connections, and recovers.
        serve(moved(), 2);
        connect(1, DATA, SECOND);
        assertEquals(FlatHost.OK, network.farClient().echo(control, 100));
        awaitEntry(2, 2);
        serve(handingOver(pool, onFirst(), onSecond(), onFirst()), 1, 2);
        assertEquals(FlatHost.OK, network.farClient().echo(control, 100));
        connect(2, DATA, SECOND);
        connect(1, DATA, SECOND);
    }

    @Test
    void untrackedSlotRecordsItsOwner() throws Exception {
        prepareMembers();
        serve(idle(onFirst()), 1, 2);
        connect(1, CONTROL, FIRST);
        serve(handingOver(pool, onSecond()), 1, 2);
        connect(1, CONTROL, SECOND);
        awaitEntry(2, 2);
    }

    @Test
    void newClientStaysWithOneMemberWhileTheSlotLearnsUdpFlows() throws Exception {
        prepareMembers();
        serve(TrackingFixture.learning(moved()), 1, 2);
        assertEquals(List.of(SECOND, SECOND), List.of(datagram(1), datagram(1)));
        connect(1, CONTROL, SECOND);
    }

    @Test
    void deletedMemberLosesItsClientsButKeepsItsUdpFlows() throws Exception {
        prepareMembers();
        serve(TrackingFixture.learning(moved()), 2);
        assertEquals(FIRST, datagram(1));
        connect(1, CONTROL, SECOND);
        assertEquals(FIRST, datagram(1));
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "SOURCE_NAT"})
    void packetsOnOneNodeKeepAllEntriesAndSilenceEndsThem(Forwarding tested) throws Exception {
        mode = tested;
        timeout = Duration.ofSeconds(FlatNetwork.SLOWNESS);
        List<ClientSweeper> sweepers =
                List.of(new ClientSweeper(table(1), System::nanoTime), new ClientSweeper(table(2), System::nanoTime));
        prepareMembers();
        serve(idle(onFirst()), 1, 2);
        Greeting control = connect(1, CONTROL, FIRST);
        serve(moved(), 1, 2);
        long end = System.nanoTime() + affinity().lifetime().plusSeconds(1).toNanos();
        while (System.nanoTime() < end) {
            assertEquals(FlatHost.OK, network.farClient().echo(control, 1));
            sweep(sweepers);
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
        assertEquals(Map.of(pool, 1), sweepers.getLast().counts());
        connect(2, DATA, FIRST);
        await(() -> {
            sweep(sweepers);
            return entries(1).isEmpty() && entries(2).isEmpty();
        });
        connect(2, DATA, SECOND);
    }

    @Test
    void entriesOutlastTheControllerAndANewTimeoutButNotTheSetting() throws Exception {
        prepareMembers();
        serve(idle(onFirst()), 1, 2);
        connect(1, CONTROL, FIRST);
        network.node(1).stopController();
        timeout = timeout.multipliedBy(2);
        serve(moved(), 1, 2);
        connect(1, DATA, FIRST);

        network.node(2).install(intent(2, moved()));
        assertEquals(List.of(), entries(2));
        serve(moved(), 1, 2);
        table(2).restore(TrackingFixture.TAG, entries(1));
        connect(2, DATA, FIRST);
    }

    @Test
    void floodOfSourcesStopsAtTheLimitAndStaysOutOfDumpsAndTheMonitor() throws Exception {
        prepareMembers();
        serve(moved(), 1, 2);
        FlatNode node = network.node(1);
        int flows = node.datapath().readBack().own().size();
        long changes = node.datapath().foreignChanges();
        // These sources fill the real client's shard.
        table(1).restore(
                        TrackingFixture.TAG,
                        IntStream.iterate(0x0b00_0000, bits -> bits + 1)
                                .mapToObj(Ipv4Address::new)
                                .filter(source -> ClientEntries.shard(source)
                                        == ClientEntries.shard(FlatFixture.farClient(family)))
                                .limit(ClientEntries.SHARD_LIMIT + 10)
                                .map(source -> ConnectionEntry.ofClient(pool, source, member(1)))
                                .toList());
        assertEquals(FlatHost.OK, network.farClient().echo(connect(1, CONTROL, SECOND), 100));
        assertEquals(ClientEntries.SHARD_LIMIT, entries(1).size());
        assertEquals(List.of(), entries(2));
        SwitchSnapshot snapshot = node.datapath().readBack();
        assertEquals(
                List.of(flows, 0),
                List.of(snapshot.own().size(), snapshot.foreign().size()));
        assertEquals(changes, node.datapath().foreignChanges());
    }

    /** Each test has its own VIP, because a late packet of an earlier test would make an entry. */
    private IpAddress vip() {
        return FlatFixture.vip(family, pool);
    }

    private int member(int number) {
        return 10 * pool + number;
    }

    private ServedPool onFirst() {
        return reweighted(FlatFixture.pool(pool, mode, family, CONTROL, 1, 2), SLOTS, 10, 0);
    }

    private ServedPool onSecond() {
        return reweighted(onFirst(), SLOTS, 0, 10);
    }

    private ServedPool moved() {
        return handingOver(pool, onFirst(), onSecond());
    }

    private static ServedPool idle(ServedPool served) {
        return served.with(PoolTracking.IDLE);
    }

    private ClientAffinity affinity(int... members) {
        return new ClientAffinity(
                timeout,
                new TreeSet<>(IntStream.of(members).mapToObj(this::member).toList()));
    }

    private SwitchIntent intent(int node, ServedPool served) {
        List<Traffic> traffic = List.of(
                Traffic.port(Protocol.TCP, CONTROL),
                Traffic.range(Protocol.TCP, DATA, DATA + 1),
                Traffic.port(Protocol.UDP, CONTROL));
        List<ServedListener> listeners = IntStream.range(0, traffic.size())
                .mapToObj(index -> new ServedListener(
                                index + 1,
                                pool,
                                vip(),
                                traffic.get(index),
                                HashFields.SOURCE_ADDRESS,
                                new EmptyPolicy.Drop(),
                                Optional.empty(),
                                false)
                        .with(mode))
                .toList();
        return FlatFixture.intent(node, listeners, List.of(served)).with(TrackingFixture.replication(node));
    }

    /** Installs a pool in which the members with these numbers may keep their clients. */
    private void serve(ServedPool served, int... members) throws DatapathException {
        for (FlatNode node : network.nodes()) {
            node.install(intent(node.number(), withAffinity(served, members)));
        }
    }

    private ServedPool withAffinity(ServedPool served, int... members) {
        return served.with(served.tracking().with(affinity(members)));
    }

    private void prepareMembers() {
        IpAddress via = mode == Forwarding.NAT ? FlatFixture.gateway(family, 1) : FlatFixture.address(family, 1, 1);
        for (FlatHost member : network.members().subList(0, 2)) {
            DirectFixture.addVip(member.namespace(), vip());
            member.namespace()
                    .ip("route", "replace", FlatFixture.farClient(family).toString(), "via", via.toString());
        }
    }

    private void via(int node) {
        network.router().steer(vip(), node);
    }

    private Greeting connect(int node, int port, String member) {
        via(node);
        Greeting greeting = network.farClient().connect(vip(), port);
        assertEquals(member, greeting.server());
        return greeting;
    }

    private String datagram(int node) {
        via(node);
        return network.farClient().datagram(vip(), CONTROL, 10).server();
    }

    private static ConnectionTable table(int node) {
        return network.node(node).datapath().connections();
    }

    private List<ConnectionEntry> entries(int node) throws DatapathException {
        return table(node).clients(pool).stream().map(StoredClient::entry).toList();
    }

    private void sweep(List<ClientSweeper> sweepers) throws DatapathException {
        for (int node = 1; node <= sweepers.size(); node++) {
            var _ = sweepers.get(node - 1).step(intent(node, withAffinity(moved(), 1, 2)));
        }
    }

    private long diverted(int node) throws DatapathException {
        network.node(node).ovs().appctl("revalidator/wait");
        return network.node(node).counted(new FlowCounterKey.Older(pool));
    }

    private void awaitEntry(int node, int member) throws Exception {
        await(() -> entries(node)
                .equals(List.of(ConnectionEntry.ofClient(pool, FlatFixture.farClient(family), member(member)))));
    }
}
