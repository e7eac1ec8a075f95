package io.quorumlb.ovs.pipeline.direct;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.BalancedPackets;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.intent.VipProbes;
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
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends real packets to a direct pool of the hosts of nodes 1 and 2, and one other server. Node 3 is no member. */
@Tag("slow")
@Timeout(300)
public class NodeMemberPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 80;
    private static final int CONNECTIONS = 60;
    private static final int BULK_BYTES = 200_000;
    /** The member that is no node. */
    private static final int OTHER = 3;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 3);
        DirectFixture.serve(network, PORT);
        for (FlatNode node : network.nodes().subList(0, 2)) {
            node.holdVips(Stream.of(IpFamily.values()).map(FlatFixture::vip).toList());
            node.deliverFrom(network.nodes());
            node.host().serve(PORT);
        }
        DirectFixture.addProbePort(network.node(1));
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    private static String name(int member) {
        return (member == OTHER ? network.member(1) : network.node(member).host()).name();
    }

    private static SwitchIntent intent(int node, int owner, IpFamily family, int... members) {
        ServedPool pool = FlatFixture.pool(POOL, Forwarding.DIRECT, family, PORT, members);
        // A direct pool's flows contain only the MAC address of a member.
        List<ServedMember> located = pool.members().stream()
                .map(member -> new ServedMember(
                        member.id(),
                        member.address(),
                        PORT,
                        member.segment(),
                        Optional.of(
                                member.id() % 10 == OTHER
                                        ? DirectFixture.path(1, 1, FlatFixture.vip(family))
                                                .member()
                                        : FlatFixture.nodeMac(member.id() % 10))))
                .toList();
        return FlatFixture.intent(
                node,
                FlatFixture.ownership(node, owner, 1),
                List.of(
                        TestIntents.listener(1, POOL, FlatFixture.vip(family), Traffic.port(Protocol.TCP, PORT)),
                        TestIntents.listener(2, POOL, FlatFixture.vip(family), Traffic.port(Protocol.UDP, PORT))),
                List.of(pool.with(located)));
    }

    private static void serve(int owner, IpFamily family, int... members) throws DatapathException {
        for (FlatNode node : network.nodes()) {
            node.install(intent(node.number(), owner, family, members));
        }
        Stream.of(network.client(), network.router(), network.node(3).host()).forEach(FlatHost::forgetNeighbours);
    }

    private static List<Greeting> connect(FlatHost client, IpFamily family) {
        return Stream.generate(() -> client.connect(FlatFixture.vip(family), PORT))
                .limit(CONNECTIONS)
                .toList();
    }

    private static Set<String> servers(List<Greeting> greetings) {
        return greetings.stream().map(Greeting::server).collect(Collectors.toSet());
    }

    @ParameterizedTest
    @EnumSource
    void serversSeeTheClientThroughEveryOwnerAndKeepItsConnections(IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        FlatHost client = network.farClient();
        List<Greeting> open = new ArrayList<>();
        for (int owner = 1; owner <= 3; owner++) {
            serve(owner, family, 1, 2, OTHER);
            List<Greeting> connections = connect(client, family);
            List<Greeting> flows = Stream.generate(() -> client.datagram(vip, PORT, 1000))
                    .limit(CONNECTIONS)
                    .toList();
            for (List<Greeting> greetings : List.of(connections, flows)) {
                assertEquals(Set.of(name(1), name(2), name(OTHER)), servers(greetings));
                greetings.forEach(greeting -> assertEquals(
                        List.of(FlatFixture.farClient(family), vip), List.of(greeting.client(), greeting.called())));
            }
            open.addAll(connections);
            open.forEach(connection -> assertEquals(FlatHost.OK, client.echo(connection, 3000)));
            assertEquals(List.of(FlatFixture.nodeMac(owner)), network.client().resolve(vip, 1));
        }
    }

    @ParameterizedTest
    @EnumSource
    void nodeWithAnotherTableDoesNotBalanceAgain(IpFamily family) throws DatapathException {
        serve(1, family, 2);
        network.node(2).install(intent(2, 1, family, OTHER));

        assertEquals(Set.of(name(2)), servers(connect(network.client(), family)));
    }

    @ParameterizedTest
    @EnumSource
    void requestsOfANodesHostAreBalanced(IpFamily family) throws DatapathException {
        for (int owner : List.of(1, 3)) {
            serve(owner, family, 2);

            assertEquals(Set.of(name(2)), servers(connect(network.node(3).host(), family)));
        }
    }

    @ParameterizedTest
    @EnumSource
    void serverOutlivesItsSwitchAndItsHostDoesNotAnswerForTheVip(IpFamily family) throws DatapathException {
        serve(1, family, 2);
        FlatNode node = network.node(2);
        Greeting connection = network.client().connect(FlatFixture.vip(family), PORT);
        node.stopController();
        node.ovs().kill();
        try {
            assertEquals(FlatHost.OK, network.client().echo(connection, BULK_BYTES));
            assertEquals(Set.of(name(2)), servers(connect(network.client(), family)));
            assertEquals(List.of(FlatFixture.nodeMac(1)), network.client().resolve(FlatFixture.vip(family), 1));
        } finally {
            node.restartSwitch();
        }
    }

    @ParameterizedTest
    @EnumSource
    void packetDoesNotLoopBetweenUnpreparedNodes(IpFamily family) throws DatapathException {
        serve(1, family, 2);
        network.node(2).install(intent(2, 1, family, 1));
        network.node(2).deliverFrom(List.of());
        try {
            assertEquals(FlatHost.TIMEOUT, network.client().attempt(FlatFixture.vip(family), PORT));
        } finally {
            network.node(2).deliverFrom(network.nodes());
        }
    }

    @Test
    void clientWithTheMarksTtlIsBalanced() throws DatapathException {
        serve(1, IpFamily.IPV4, OTHER);
        Namespace client = network.client().namespace();
        client.run("sysctl", "-qw", "net.ipv4.ip_default_ttl=" + BalancedPackets.TTL);
        try {
            assertEquals(Set.of(name(OTHER)), servers(connect(network.client(), IpFamily.IPV4)));
        } finally {
            client.run("sysctl", "-qw", "net.ipv4.ip_default_ttl=64");
        }
    }

    @ParameterizedTest
    @EnumSource
    void serversLearnThePathMtu(IpFamily family) throws DatapathException {
        String client = FlatFixture.farClient(family).toString();
        Namespace router = network.router().namespace();
        router.ip("route", "add", client, "dev", "far-client", "mtu", "lock", "1300");
        try {
            for (int member = 1; member <= 2; member++) {
                serve(1, family, member);
                Greeting connection = network.farClient().connect(FlatFixture.vip(family), PORT);

                assertEquals(FlatHost.OK, network.farClient().echo(connection, BULK_BYTES));
                String route = network.node(member)
                        .host()
                        .namespace()
                        .ip(
                                "route",
                                "get",
                                client,
                                "from",
                                FlatFixture.vip(family).toString());
                assertTrue(route.contains("mtu 1300"), route);
            }
        } finally {
            router.ip("route", "del", client, "dev", "far-client");
        }
    }

    @ParameterizedTest
    @EnumSource
    void nodeProbesItsOwnServerAndItsPeersAtTheVip(IpFamily family) throws DatapathException {
        serve(1, family, OTHER);
        FlatNode node = network.node(1);
        IpAddress vip = FlatFixture.vip(family);
        for (int member = 1; member <= 2; member++) {
            var path = new VipProbes.Path(
                    FlatFixture.SEGMENT, FlatFixture.nodeMac(member), vip, FlatFixture.gateway(family, 1));
            SwitchIntent intent = intent(1, 1, family, OTHER)
                    .withProbes(Optional.of(
                            new VipProbes(DirectFixture.PROBE_PORT, new TreeSet<>(List.of(path)), new TreeMap<>())));
            node.install(intent);
            IpAddress standIn = VipProbeFlows.installedStandIn(node.datapath().readBack(), intent.uplink(), path)
                    .orElseThrow();

            for (Greeting greeting :
                    List.of(node.host().connect(standIn, PORT), node.host().datagram(standIn, PORT, 10))) {
                assertEquals(List.of(name(member), vip), List.of(greeting.server(), greeting.called()));
            }
        }
    }
}
