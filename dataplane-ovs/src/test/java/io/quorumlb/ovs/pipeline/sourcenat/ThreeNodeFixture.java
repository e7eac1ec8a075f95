package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.testbed.FlatFixture.gateway;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes with source NAT and their controllers. Static neighbour entries choose the node for the requests and the node
 * for the replies, as ECMP and a failover of the source address would.
 */
@Tag("slow")
@Timeout(300)
abstract class ThreeNodeFixture {
    static final int POOL = 7;
    static final int OTHER_POOL = 8;
    static final int MEMBER_1 = 71;
    static final int PORT = 8080;
    static final String RESET = "ConnectionResetError";

    @SuppressWarnings("NullAway.Init") // set before all tests
    static FlatNetwork net;

    /** Each test gets its own VIP and client ports, because conntrack entries outlive it. */
    private static int nextVip;

    static int nextPort = 20_000;

    final int vipNumber = nextVip++;
    IpFamily family = IpFamily.IPV4;
    private boolean steered;

    /** A TCP connection, with the port that the client sees. */
    record Connection(FlatHost client, int port, Greeting greeting) {
        FlatHost server() {
            return net.members().stream()
                    .filter(member -> member.name().equals(greeting.server()))
                    .findFirst()
                    .orElseThrow();
        }

        String echo(int bytes) {
            return client.echo(greeting, bytes);
        }

        String serverSpeaks() {
            server().speak(greeting);
            return client.hear(greeting);
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        net = new FlatNetwork(directory, 3);
        nextVip = 0;
        net.members().forEach(member -> member.serve(PORT));
    }

    /** Open vSwitch 3.1.0 can update the wrong one of two overlapping megaflows, such as one of the previous test. */
    @BeforeEach
    void purgeMegaflows() {
        net.nodes().forEach(node -> node.ovs().appctl("revalidator/purge"));
    }

    @AfterAll
    static void stop() {
        net.close();
    }

    IpAddress vip() {
        return FlatFixture.vip(family, vipNumber);
    }

    ServedPool pool(int... members) {
        return FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, PORT, members);
    }

    /** Returns a pool whose slots have moved from member 1 to member 2. */
    ServedPool drained() {
        return pool(2).with(pool(1, 2).members()).with(PoolTracking.IDLE);
    }

    List<ServedListener> listeners(int pool) {
        return List.of(
                TestIntents.listener(1, pool, vip(), Traffic.port(Protocol.TCP, 80)),
                TestIntents.listener(2, pool, vip(), Traffic.port(Protocol.UDP, 80)),
                TestIntents.listener(3, pool, vip(), Traffic.range(Protocol.TCP, 8064, 8095)));
    }

    /** Nodes 2 and 3 accept the replies for node 1's source address. */
    SwitchIntent intent(int node, List<ServedListener> listeners, List<ServedPool> pools) {
        SwitchIntent intent = TrackingFixture.intent(node, listeners, pools);
        Map<IpAddress, MacAddress> relayed = Map.of(gateway(family, 1), FlatFixture.nodeMac(1));
        return node == 1
                ? intent
                : FlatFixture.withSegment(intent, segment -> segment.withRelayed(new TreeMap<>(relayed)));
    }

    /** Installs the pool on all nodes. The first call also directs all packets to node 1. */
    void serve(ServedPool pool) throws DatapathException {
        serve(listeners(POOL), pool);
    }

    void serve(List<ServedListener> listeners, ServedPool... pools) throws DatapathException {
        for (FlatNode node : net.nodes()) {
            node.redirect(new TreeSet<>(List.of(gateway(family, 1))));
            node.install(intent(node.number(), listeners, List.of(pools)));
        }
        if (!steered) {
            steer(1, 1);
        }
    }

    static void installWithOneSourcePort(SwitchIntent intent) throws DatapathException {
        OvsDatapath datapath = net.node(1).datapath();
        datapath.install(FlowDelta.between(
                datapath.readBack().ownFlows(), TestIntents.withSourcePort(Pipeline.flows(intent), 1000)));
    }

    void steer(int requests, int replies) {
        steered = true;
        List.of(net.client(), net.router()).forEach(host -> host.steer(vip(), requests));
        List.of(net.member(1), net.member(2), net.router()).forEach(host -> host.steer(gateway(family, 1), replies));
    }

    Connection connect(FlatHost client, int port) {
        return connect(client, port, nextPort++);
    }

    Connection connect(FlatHost client, int port, int clientPort) {
        return new Connection(client, clientPort, client.connect(vip(), port, clientPort));
    }

    /** Returns the server's name and the source address and port that it saw. */
    String datagram(int clientPort) {
        String[] words = net.farClient()
                .result("udp", vip(), 80, 10, 20 * FlatNetwork.SLOWNESS, clientPort)
                .split(" ", -1);
        assertEquals(5, words.length, words[0]);
        return String.join(" ", words[1], words[3], words[4]);
    }

    String attemptDatagram(int clientPort) {
        return net.farClient().result("udp", vip(), 80, 10, 0.2 * FlatNetwork.SLOWNESS, clientPort);
    }

    static long counted(int node, FlowCounterKey key) {
        net.node(node).ovs().appctl("revalidator/purge");
        return net.node(node).counted(key);
    }

    /** Copies arrive in order, so this also waits for those of earlier connections. */
    static void awaitEverywhere(int clientPort, Predicate<NatCopy> condition) {
        net.nodes().forEach(node -> node.nat().await(clientPort, condition));
    }

    static void awaitCopied(Connection connection) {
        int sourcePort = connection.greeting().clientPort();
        awaitEverywhere(
                connection.port(), copy -> !copy.isClosed() && copy.reply().destinationPort() == sourcePort);
    }

    /** Waits until no switch has an open copy from a client port. */
    static void awaitClosed(int clientPort) {
        for (FlatNode node : net.nodes()) {
            Conditions.await(
                    () -> node.nat().copy(clientPort).map(NatCopy::isClosed).orElse(true),
                    () -> "node %d has %s".formatted(node.number(), node.nat().copy(clientPort)));
        }
    }

    static void awaitClosedAtMember(Connection connection) {
        String filter = "dport = :" + connection.greeting().clientPort();
        Conditions.await(
                () -> connection.server().namespace().run("ss", "-Htn", filter).isBlank(),
                () -> connection.server().namespace().run("ss", "-tn"));
    }

    /** Runs a part of a test in which the controller of a node reaches no other. */
    static void whileMute(int node, Executable part) {
        net.node(node).nat().setMute(true);
        try {
            assertDoesNotThrow(part);
        } finally {
            net.node(node).nat().setMute(false);
        }
    }
}
