package io.quorumlb.ovs.pipeline.tunnel;

import static io.quorumlb.ovs.testbed.RoutedFixture.gateway;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.Tunnel;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.RoutedFixture;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Moves connections between three nodes that share no link. */
@Tag("slow")
@Timeout(300)
public class RoutedPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 8080;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork net;

    /** Each test gets its own VIP and client ports, because conntrack entries outlive it. */
    private static int nextVip;

    private static int nextPort = 20_000;

    private final int vipNumber = nextVip++;
    private IpFamily family = IpFamily.IPV4;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        net = new FlatNetwork(directory, 3);
        RoutedFixture.prepare(net);
        for (FlatHost member : net.members()) {
            Namespace host = member.namespace();
            host.run("sysctl", "-qw", "net.ipv4.conf.all.rp_filter=0", "net.ipv4.conf.default.rp_filter=0");
            host.ip("link add lb address %s type vxlan id %d dstport %d nolearning"
                    .formatted(Tunnel.MEMBER_MAC, RoutedFixture.TUNNEL.key(), Tunnel.VXLAN_PORT)
                    .split(" "));
            host.ip("link", "set", "lb", "up");
            member.serve(PORT);
        }
    }

    @AfterAll
    static void stop() {
        net.close();
    }

    @ParameterizedTest
    @EnumSource
    void sourceNatConnectionWithoutACopyContinuesThroughAnyNode(IpFamily tested) throws DatapathException {
        family = tested;
        serve(FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, PORT, 3));
        net.nodes().forEach(FlatNode::stopController);
        Greeting open = net.farClient().connect(vip(), PORT);
        assertEquals(gateway(family, 1), open.client());

        for (int[] nodes : new int[][] {{2, 1}, {1, 3}, {2, 3}, {3, 3}}) {
            route(nodes[0], nodes[1]);
            assertEquals(FlatHost.OK, net.farClient().echo(open, 1000));
        }
    }

    /** Full-size packets do not fit the tunnel. */
    @ParameterizedTest
    @EnumSource
    void sourceNatConnectionAndFlowSurviveTheirNode(IpFamily tested) throws DatapathException {
        family = tested;
        serve(FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, PORT, 3));
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        Greeting open = net.farClient().connect(vip(), PORT);
        route(2, 3);
        assertEquals(FlatHost.OK, net.farClient().echo(open, 20_000));
        net.nodes().forEach(node -> node.nat().await(udpPort, _ -> true));

        net.disconnect(net.node(1).host());
        try {
            assertEquals(FlatHost.OK, net.farClient().echo(open, 20_000));
            assertEquals(flow, datagram(udpPort));
        } finally {
            net.reconnect(net.node(1).host());
            net.isolate(net.node(1).host());
        }
    }

    /** Without its copy, another node would send the connection to the slot's previous owner. */
    @ParameterizedTest
    @EnumSource
    void tunnelledConnectionFromDuringAHandoverKeepsItsMemberOnEveryNode(IpFamily tested) throws DatapathException {
        family = tested;
        net.members().forEach(member -> DirectFixture.addVip(member.namespace(), vip()));
        try {
            ServedPool both = FlatFixture.pool(POOL, Forwarding.TUNNEL, IpFamily.IPV4, PORT, 1, 3);
            serve(TrackingFixture.handingOver(
                    1, TrackingFixture.reweighted(both, 256, 10, 0), TrackingFixture.reweighted(both, 256, 0, 10)));
            net.nodes().forEach(FlatNode::stopController);
            // The userspace datapath loses the first packet of each tunnel.
            Conditions.await(() -> isCopied(net.farClient().connect(vip(), PORT)));
            Greeting open = net.farClient().connect(vip(), PORT);
            assertEquals("member3", open.server());
            Conditions.await(() -> isCopied(open));

            for (int node : new int[] {1, 2, 3}) {
                route(node, 1);
                assertEquals(FlatHost.OK, net.farClient().echo(open, 1000), "through node " + node);
            }
        } finally {
            net.members().forEach(member -> member.namespace().ip("address", "del", vip().toString(), "dev", "lo"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyItsOwnNodeRespondsForAGatewayAddress(IpFamily tested) throws DatapathException {
        family = tested;
        serve(FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, PORT, 3));
        FlatHost prober = net.node(3).host();
        route(1, 2);
        awaitPing(prober);
        assertEquals(List.<MacAddress>of(), net.router().resolve(gateway(family, 1), 0));

        net.disconnect(net.node(1).host());
        try {
            assertEquals(FlatHost.TIMEOUT, prober.attemptPing(gateway(family, 1)));
        } finally {
            net.reconnect(net.node(1).host());
            net.isolate(net.node(1).host());
        }
    }

    @Test
    void tunnelRejectsTheKeyOfAnotherCluster() throws DatapathException {
        ServedPool pool = FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, PORT, 3);
        serve(pool);
        route(1, 2);
        awaitPing(net.farClient());

        net.node(2).install(RoutedFixture.intent(2, TrackingFixture.TAG + 1, listeners(pool), pool));

        assertEquals(FlatHost.TIMEOUT, net.farClient().attemptPing(gateway(family, 1)));
    }

    /** The userspace datapath loses the first packet of each tunnel. */
    private void awaitPing(FlatHost sender) {
        Conditions.await(() -> sender.attemptPing(gateway(family, 1)).equals(FlatHost.OK));
    }

    private boolean isCopied(Greeting connection) {
        String entry = "dst=%s,sport=%d,".formatted(vip(), connection.clientPort());
        return net.nodes().stream()
                .allMatch(node -> node.ovs().appctl("dpctl/dump-conntrack").contains(entry));
    }

    private IpAddress vip() {
        return RoutedFixture.vip(family, vipNumber);
    }

    private List<ServedListener> listeners(ServedPool pool) {
        return List.of(
                TestIntents.listener(1, pool.id(), vip(), Traffic.port(Protocol.TCP, PORT)),
                TestIntents.listener(2, pool.id(), vip(), Traffic.port(Protocol.UDP, PORT)));
    }

    /** Installs the pool on all nodes, and routes all packets to node 1. */
    private void serve(ServedPool pool) throws DatapathException {
        for (FlatNode node : net.nodes()) {
            node.install(RoutedFixture.intent(node.number(), TrackingFixture.TAG, listeners(pool), pool));
        }
        route(1, 1);
    }

    private void route(int requests, int replies) {
        RoutedFixture.route(net, vip(), requests);
        RoutedFixture.route(net, gateway(family, 1), replies);
    }

    /** Returns the server's name and the source address and port that it saw. */
    private String datagram(int clientPort) {
        String[] words = net.farClient()
                .result("udp", vip(), PORT, 10, 20 * FlatNetwork.SLOWNESS, clientPort)
                .split(" ", -1);
        assertEquals(5, words.length, words[0]);
        return String.join(" ", words[1], words[3], words[4]);
    }
}
