package io.quorumlb.ovs.pipeline.claim;

import static io.quorumlb.ovs.testbed.FlatFixture.gateway;
import static io.quorumlb.ovs.testbed.FlatFixture.nodeMac;
import static io.quorumlb.ovs.testbed.FlatFixture.vip;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.neighbour.EchoProbe;
import io.quorumlb.ovs.packet.EchoRequest;
import io.quorumlb.ovs.packet.VipClaim;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends real packets to two nodes that share their only interface with their switch. */
@Tag("slow")
public class OwnedVipPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 8080;
    /** Has set and clear bits at both ends, so that every kind of difference occurs. */
    private static final long REVISION = 0x8000_0102L;

    private static final Duration WAIT_LIMIT = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(300);

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    @BeforeAll
    static void build(@TempDir Path directory) throws IOException {
        network = new FlatNetwork(directory, 2);
        network.member(1).serve(PORT);
        network.node(1).host().serve(PORT);
    }

    @AfterAll
    static void close() {
        if (network != null) {
            network.close();
        }
    }

    /** Returns the intent of a node whose pool is empty and rejects clients. */
    private static SwitchIntent intent(IpFamily family, int node, int owner, long revision) {
        ServedPool pool = FlatFixture.pool(POOL, Forwarding.NAT, family, PORT, 1);
        var listener = new ServedListener(
                1,
                POOL,
                vip(family),
                Traffic.port(Protocol.TCP, 80),
                HashFields.FIVE_TUPLE,
                new EmptyPolicy.Reject(),
                Optional.empty(),
                false);
        var empty = new ServedPool(
                POOL, 1, pool.digest(), pool.table(), pool.members(), Optional.empty(), SwitchIntent.PoolStatus.EMPTY);
        return FlatFixture.intent(
                node, FlatFixture.ownership(node, owner, revision), List.of(listener), List.of(empty));
    }

    private static void installEverywhere(IpFamily family, int owner) throws DatapathException {
        for (FlatNode node : network.nodes()) {
            node.install(intent(family, node.number(), owner, REVISION));
            node.host().forgetNeighbours();
        }
        network.client().forgetNeighbours();
        network.router().forgetNeighbours();
    }

    /** Makes a host send to one node until its neighbour table is emptied. */
    private static void sendTo(FlatHost host, IpAddress address, int node) {
        host.namespace()
                .ip(
                        "neigh",
                        "replace",
                        address.toString(),
                        "lladdr",
                        nodeMac(node).toString(),
                        "dev",
                        "eth0",
                        "nud",
                        "reachable");
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheOwnerRespondsButEveryNodeHandlesConnections(IpFamily family) throws DatapathException {
        installEverywhere(family, 2);
        FlatHost client = network.client();
        assertEquals(List.of(nodeMac(2)), client.resolve(vip(family), 1));
        assertEquals(List.of(nodeMac(1)), client.resolve(gateway(family, 1), 1));
        client.ping(vip(family));
        network.farClient().ping(vip(family));
        assertEquals(FlatHost.REFUSED, network.farClient().rejection(vip(family), 80));

        sendTo(client, vip(family), 1);
        long before = network.node(1).datapath().rejections();
        assertEquals(FlatHost.TIMEOUT, client.attemptPing(vip(family)));
        sendTo(client, vip(family), 1);
        assertEquals(FlatHost.REFUSED, client.rejection(vip(family), 80));
        assertTrue(network.node(1).datapath().rejections() > before);
    }

    @ParameterizedTest
    @EnumSource
    void nodesReachTheVipFromTheirOwnStack(IpFamily family) throws DatapathException {
        installEverywhere(family, 1);
        for (FlatNode node : network.nodes()) {
            node.host().ping(vip(family));
            assertEquals(FlatHost.REFUSED, node.host().rejection(vip(family), 80));
        }
    }

    @ParameterizedTest
    @EnumSource
    void natForwardsBothDirectionsOutOfTheIngressPort(IpFamily family) throws DatapathException {
        FlatNode node = network.node(1);
        IpAddress client = FlatFixture.farClient(family);
        installEverywhere(family, 1);
        node.install(FlatFixture.intent(
                1,
                List.of(TestIntents.listener(1, POOL, vip(family), Traffic.port(Protocol.TCP, 80))),
                List.of(FlatFixture.pool(POOL, Forwarding.NAT, family, PORT, 1))));
        // On a dedicated link the switch receives the replies without a filter.
        node.redirect(new TreeSet<>(List.of(client)));
        network.member(1)
                .namespace()
                .ip("route", "add", client.toString(), "via", gateway(family, 1).toString());

        FlatHost.Greeting connection = network.farClient().connect(vip(family), 80);

        assertEquals("member1", connection.server());
        assertEquals(client, connection.client());
        assertEquals(FlatHost.OK, network.farClient().echo(connection, 200_000));
    }

    @ParameterizedTest
    @EnumSource
    void staleOwnerYieldsOnlyToAHigherRevisionFromAPeer(IpFamily family) throws DatapathException {
        FlatNode stale = network.node(1);
        FlatNode owner = network.node(2);
        IpAddress vip = vip(family);
        SwitchIntent old = intent(family, 1, 1, REVISION);
        stale.install(old);
        owner.install(intent(family, 2, 2, REVISION + 1));

        for (long revision : List.of(1L, 0x7fff_ffffL, 0x8000_00ffL, REVISION - 1, REVISION)) {
            owner.datapath().packetOut(FlatFixture.PORT, new VipClaim(nodeMac(1), nodeMac(2), vip, revision).bytes());
        }
        network.client().send(new VipClaim(nodeMac(1), FlatFixture.mac(50), vip, 0xffff_ffffL).bytes());
        owner.announce(vip);
        assertEquals(List.of(nodeMac(1), nodeMac(2)), network.client().resolve(vip, 2));
        assertEquals(Set.of(), yielded(stale, old));

        stale.stopController();
        owner.datapath().packetOut(FlatFixture.PORT, new VipClaim(nodeMac(1), nodeMac(2), vip, REVISION + 1).bytes());
        await("the learned flow", () -> learnedFlows(stale) > 0);
        // With a controller, because the kernel datapath leaves solicitations to it.
        assertEquals(Set.of(vip), yielded(stale, old));
        await("a single owner", () -> network.client().resolve(vip, 1).equals(List.of(nodeMac(2))));

        SwitchIntent adopted = FlatFixture.withSegment(old, segment -> segment.withYielded(new TreeSet<>(Set.of(vip))));
        assertEquals(new FlowDelta(List.of(), List.of()), stale.delta(adopted));
        sendTo(network.client(), vip, 1);
        assertEquals(FlatHost.REFUSED, network.client().rejection(vip, 80), "it still handles connections");

        // A change that was computed before the learned flow appeared removes it too.
        SwitchIntent renewed = intent(family, 1, 1, REVISION + 2);
        SortedMap<FlowKey, Flow> before = new TreeMap<>();
        Pipeline.flows(old).forEach(flow -> before.put(flow.key(), flow));
        stale.datapath().install(FlowDelta.between(before, Pipeline.flows(renewed)));
        assertEquals(new FlowDelta(List.of(), List.of()), stale.delta(renewed));
        assertEquals(List.of(nodeMac(1), nodeMac(2)), network.client().resolve(vip, 2));
    }

    @Test
    void peerSilencesTheSourceAddressesOfASwitchUntilItsControllerReturns() throws DatapathException {
        FlatNode removed = network.node(1);
        FlatNode owner = network.node(2);
        SwitchIntent old = intent(IpFamily.IPV4, 1, 2, REVISION);
        SortedSet<IpAddress> sources = old.segments().firstEntry().getValue().sources();
        removed.install(old);
        owner.install(FlatFixture.withSegment(
                intent(IpFamily.IPV4, 2, 2, REVISION), segment -> segment.withGateways(sources)));
        network.client().send(new VipClaim(nodeMac(1), FlatFixture.mac(50), sources.first(), 1).bytes());
        assertEquals(List.of(nodeMac(1), nodeMac(2)), network.client().resolve(sources.first(), 2));

        removed.stopController();
        owner.datapath().packetOut(FlatFixture.PORT, new VipClaim(nodeMac(1), nodeMac(2), sources.first(), 1).bytes());
        await("the learned flows", () -> learnedFlows(removed) == sources.size());
        for (IpAddress source : sources) {
            await("a single owner", () -> network.client().resolve(source, 1).equals(List.of(nodeMac(2))));
        }

        removed.install(old);
        assertEquals(new FlowDelta(List.of(), List.of()), removed.delta(old));
        assertEquals(List.of(nodeMac(1), nodeMac(2)), network.client().resolve(sources.first(), 2));
    }

    private static long learnedFlows(FlatNode node) {
        return node.ovs()
                .ofctl("dump-flows", "table=0")
                .lines()
                .filter(flow -> flow.contains("priority=995") && !flow.contains("learn("))
                .count();
    }

    private static SortedSet<IpAddress> yielded(FlatNode node, SwitchIntent intent) throws DatapathException {
        return YieldFlows.yielded(
                intent.segments().firstEntry().getValue().vips(),
                node.datapath().readBack());
    }

    @Test
    void livenessProbeNeedsTheSwitchAndItsFlowsButNoController() throws Exception {
        FlatNode probed = network.node(1);
        FlatNode prober = network.node(2);
        // The probed node's gateway addresses have failed over to the prober.
        SwitchIntent intent = FlatFixture.withSegment(
                intent(IpFamily.IPV4, 1, 2, REVISION), segment -> segment.withGateways(new TreeSet<>()));
        probed.install(intent);
        prober.install(FlatFixture.withSegment(intent(IpFamily.IPV4, 2, 2, REVISION), segment -> {
            SortedSet<IpAddress> gateways = new TreeSet<>(segment.gateways());
            gateways.addAll(intent.segments().firstEntry().getValue().sources());
            return segment.withGateways(gateways);
        }));
        probed.stopController();
        try {
            for (FlatNode node : network.nodes()) {
                node.host().namespace().run("nft", FIREWALL);
            }
            // Repeated, so that the datapath has cached its flows when the switch dies.
            for (int i = 0; i < 3; i++) {
                assertEquals(List.of(true, true), probe(prober, WAIT_LIMIT));
            }
            probed.ovs().kill();
            assertEquals(List.of(false, false), probe(prober, SHORT), "ovs-vswitchd is dead");
            assertEquals(
                    "node1",
                    network.client()
                            .connect(FlatFixture.node(IpFamily.IPV4, 1), PORT)
                            .server());
            probed.restartSwitch();
            assertEquals(List.of(false, false), probe(prober, SHORT), "the switch is empty");
            probed.install(intent);
            assertEquals(List.of(true, true), probe(prober, WAIT_LIMIT));
        } finally {
            network.nodes().forEach(node -> node.host().namespace().run("nft", "flush ruleset"));
        }
    }

    /** A stateful firewall that admits only the test's server port. */
    private static final String FIREWALL = """
            table inet host {
                chain input {
                    type filter hook input priority 0; policy drop;
                    ct state established,related accept
                    tcp dport 8080 accept
                }
            }
            """;

    /** Probes node 1 in both address families. */
    private static List<Boolean> probe(FlatNode prober, Duration timeout) throws Exception {
        List<Boolean> results = new ArrayList<>();
        for (IpFamily family : IpFamily.values()) {
            var request = new EchoRequest(
                    nodeMac(1),
                    prober.mac(),
                    FlatFixture.node(family, prober.number()),
                    gateway(family, 1),
                    0x1234_5678);
            prober.host().namespace().call(() -> {
                EchoProbe.send("eth0", request, timeout, results::add);
                return results;
            });
        }
        return results;
    }

    private static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + WAIT_LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, "timed out waiting for " + what);
        }
    }
}
