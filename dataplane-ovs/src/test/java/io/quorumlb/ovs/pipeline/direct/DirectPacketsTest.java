package io.quorumlb.ovs.pipeline.direct;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.pipeline.PoolChanges;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends real packets to a direct pool on a shared link. Both members have the first VIP, only member 1 the second. */
@Tag("slow")
@Timeout(300)
public class DirectPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 80;
    private static final int CLOSED_PORT = 81;
    private static final int CONNECTIONS = 24;
    private static final int BULK_BYTES = 200_000;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 2);
        for (IpFamily family : IpFamily.values()) {
            DirectFixture.addVip(network.member(1).namespace(), FlatFixture.vip(family));
            DirectFixture.addVip(network.member(2).namespace(), FlatFixture.vip(family));
            DirectFixture.addVip(network.member(1).namespace(), FlatFixture.vip(family, 1));
        }
        network.member(1).serve(PORT);
        network.member(2).serve(PORT);
        DirectFixture.addProbePort(network.node(1));
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    private static ServedPool pool(IpFamily family, int... members) {
        return FlatFixture.pool(POOL, Forwarding.DIRECT, family, PORT, members);
    }

    private static List<ServedListener> listeners(IpFamily family) {
        return List.of(
                TestIntents.listener(1, POOL, FlatFixture.vip(family), Traffic.port(Protocol.TCP, PORT)),
                TestIntents.listener(2, POOL, FlatFixture.vip(family), Traffic.range(Protocol.UDP, PORT, CLOSED_PORT)),
                TestIntents.listener(3, POOL, FlatFixture.vip(family, 1), Traffic.port(Protocol.TCP, PORT)));
    }

    private static SwitchIntent intent(IpFamily family, ServedPool... pools) {
        return FlatFixture.intent(1, listeners(family), List.of(pools));
    }

    /** Makes node 1 serve an intent and node 2 nothing, whatever an earlier test left. */
    private static void serve(SwitchIntent intent) throws DatapathException {
        network.node(2).install(FlatFixture.intent(2, List.of(), List.of()));
        network.node(1).install(intent);
        network.node(1).announce(intent.listeners().getFirst().vip());
    }

    private static List<Greeting> connect(FlatHost client, IpFamily family) {
        return Stream.generate(() -> client.connect(FlatFixture.vip(family), PORT))
                .limit(CONNECTIONS)
                .toList();
    }

    private static Set<String> servers(List<Greeting> connections) {
        return connections.stream().map(Greeting::server).collect(Collectors.toSet());
    }

    private static void assertAlive(FlatHost client, List<Greeting> connections) {
        connections.forEach(
                connection -> assertEquals(FlatHost.OK, client.echo(connection, 100), connection.toString()));
    }

    @ParameterizedTest
    @EnumSource
    void membersSeeTheClientAndTheVip(IpFamily family) throws DatapathException {
        SwitchIntent intent = intent(family, pool(family, 1, 2));
        serve(intent);
        IpAddress vip = FlatFixture.vip(family);
        Map.of(network.client(), FlatFixture.client(family), network.farClient(), FlatFixture.farClient(family))
                .forEach((client, address) -> {
                    List<Greeting> greetings = new ArrayList<>(connect(client, family));
                    assertEquals(Set.of("member1", "member2"), servers(greetings));
                    assertEquals(FlatHost.OK, client.echo(greetings.getFirst(), BULK_BYTES));
                    greetings.add(client.datagram(vip, PORT, 1000));
                    for (Greeting greeting : greetings) {
                        assertEquals(List.of(address, vip), List.of(greeting.client(), greeting.called()));
                    }
                });
        assertEquals(FlatHost.REFUSED, network.farClient().result("udp", vip, CLOSED_PORT, 10, 60));

        Greeting real = network.farClient().connect(vip, PORT);
        var tuple = new Tuple(real.client(), vip, Tuple.TCP, real.clientPort(), PORT);
        PacketPath traced = new PacketTracer(network.node(1).bridge()).trace(intent, tuple);
        assertTrue(traced.agrees(PacketPath.predicted(intent, tuple)), traced.toString());
        assertEquals(real.server(), "member" + traced.member().orElseThrow() % 10);
    }

    @ParameterizedTest
    @EnumSource
    void connectionsSurviveADrainAndThenTheLossOfTheirNode(IpFamily family) throws DatapathException {
        FlatHost client = network.farClient();
        SwitchIntent before = intent(family, pool(family, 1, 2));
        serve(before);
        List<Greeting> older = connect(client, family);
        assertEquals(Set.of("member1", "member2"), servers(older));

        SwitchIntent draining = PoolChanges.draining(before);
        network.node(1).install(draining);
        assertEquals(Set.of("member2"), servers(connect(client, family)));
        assertAlive(client, older);

        network.disconnect(network.node(1).host());
        try {
            network.node(2)
                    .install(FlatFixture.intent(
                                    2, FlatFixture.ownership(2, 2, 2), draining.listeners(), draining.pools())
                            .withReplication(draining.replication()));
            network.node(2).announce(FlatFixture.vip(family));
            assertAlive(client, older);
        } finally {
            network.reconnect(network.node(1).host());
        }
    }

    @ParameterizedTest
    @EnumSource
    void theMemberLearnsThePathMtu(IpFamily family) throws DatapathException {
        serve(intent(family, pool(family, 1, 2)));
        String client = FlatFixture.farClient(family).toString();
        Namespace router = network.router().namespace();
        router.ip("route", "add", client, "dev", "far-client", "mtu", "lock", "1300");
        try {
            Greeting connection = network.farClient().connect(FlatFixture.vip(family), PORT);
            assertEquals(FlatHost.OK, network.farClient().echo(connection, BULK_BYTES));
            Namespace member = network.member(connection.server().equals("member1") ? 1 : 2)
                    .namespace();
            String route = member.ip(
                    "route", "get", client, "from", FlatFixture.vip(family).toString());
            assertTrue(route.contains("mtu 1300"), route);
        } finally {
            router.ip("route", "del", client, "dev", "far-client");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anEmptyPoolRejectsFailsOpenOrFallsBack(IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        ServedPool full = pool(family, 1);
        ServedPool drained = PoolChanges.drained(full);
        var empty = new ServedPool(
                        POOL,
                        2,
                        drained.digest(),
                        drained.table(),
                        full.members(),
                        Optional.of(full.table()),
                        PoolStatus.EMPTY)
                .with(Forwarding.DIRECT);
        List<ServedPool> pools = List.of(empty, FlatFixture.pool(8, Forwarding.DIRECT, family, PORT, 2));
        BiFunction<EmptyPolicy, Optional<Integer>, SwitchIntent> whenEmpty = (policy, fallback) -> FlatFixture.intent(
                1,
                List.of(new ServedListener(
                        1,
                        POOL,
                        vip,
                        Traffic.port(Protocol.TCP, PORT),
                        HashFields.FIVE_TUPLE,
                        policy,
                        fallback,
                        false)),
                pools);

        serve(whenEmpty.apply(new EmptyPolicy.Reject(), Optional.empty()));
        assertEquals(FlatHost.REFUSED, network.farClient().rejection(vip, PORT));
        network.node(1).install(whenEmpty.apply(new EmptyPolicy.FailOpen(), Optional.empty()));
        assertEquals("member1", network.farClient().connect(vip, PORT).server());
        network.node(1).install(whenEmpty.apply(new EmptyPolicy.FallbackPool("spare"), Optional.of(8)));
        assertEquals("member2", network.farClient().connect(vip, PORT).server());
    }

    @ParameterizedTest
    @EnumSource
    void probesReachTheVipOfOneMemberBeforeThePoolHasAGeneration(IpFamily family) throws DatapathException {
        FlatNode node = network.node(1);
        serve(DirectFixture.withProbes(1, intent(family)));
        node.announce(FlatFixture.gateway(family, 1));
        IpAddress vip = FlatFixture.vip(family);
        for (int member = 1; member <= 2; member++) {
            IpAddress standIn = DirectFixture.standIn(node, member, vip);
            for (Greeting greeting :
                    List.of(node.host().connect(standIn, PORT), node.host().datagram(standIn, PORT, 10))) {
                assertEquals(
                        List.of("member" + member, vip, FlatFixture.gateway(family, 1)),
                        List.of(greeting.server(), greeting.called(), greeting.client()));
            }
            assertEquals(FlatHost.REFUSED, node.host().rejection(standIn, CLOSED_PORT));
            assertEquals(FlatHost.REFUSED, node.host().result("udp", standIn, CLOSED_PORT, 10, 60));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMemberThatRoutesTheProbeDoesNotPassWithAnotherMembersReply(IpFamily family) throws DatapathException {
        FlatNode node = network.node(1);
        serve(DirectFixture.withProbes(1, intent(family, pool(family, 1))));
        node.announce(FlatFixture.gateway(family, 1));
        IpAddress vip = FlatFixture.vip(family, 1);
        Namespace lacking = network.member(2).namespace();
        lacking.run("sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
        try {
            assertEquals(
                    "member1",
                    node.host()
                            .connect(DirectFixture.standIn(node, 1, vip), PORT)
                            .server());
            assertEquals(FlatHost.TIMEOUT, node.host().attempt(DirectFixture.standIn(node, 2, vip), PORT));
        } finally {
            lacking.run("sysctl", "-qw", "net.ipv4.ip_forward=0", "net.ipv6.conf.all.forwarding=0");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNodeInMaintenanceProbesThroughTheFailoverOwnerOfItsGateway(IpFamily family) throws DatapathException {
        FlatNode node = network.node(1);
        IpAddress gateway = FlatFixture.gateway(family, 1);
        node.install(DirectFixture.withProbes(
                1, FlatFixture.withSegment(intent(family), segment -> segment.withGateways(new TreeSet<>()))));
        SwitchIntent failover = FlatFixture.withSegment(
                FlatFixture.intent(2, listeners(family), List.of()),
                segment -> segment.withGateways(new TreeSet<>(List.of(gateway, FlatFixture.gateway(family, 2))))
                        .withRelayed(new TreeMap<>(Map.of(gateway, node.mac()))));
        network.node(2).install(DirectFixture.withProbes(2, failover));
        network.member(2).forgetNeighbours();

        IpAddress standIn = DirectFixture.standIn(node, 2, FlatFixture.vip(family));
        assertEquals("member2", node.host().connect(standIn, PORT).server());
        assertEquals(FlatHost.REFUSED, node.host().result("udp", standIn, CLOSED_PORT, 10, 60));
        assertEquals(List.of(network.node(2).mac()), network.member(2).resolve(gateway, 1));
    }
}
