package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.ClusterFixture.VIP;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.TunnelType;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.flow.SwitchPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the routes and the emergency tables of n3, in a routed segment with a tunnel pool. */
@Tag("slow")
class SegmentRoutingTest {
    private static final IpAddress GATEWAY_1 = IpAddress.parse("10.99.1.1");
    private static final IpAddress GATEWAY_2 = IpAddress.parse("10.99.1.2");
    private static final IpAddress GATEWAY_3 = IpAddress.parse("10.99.1.3");
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final SimCluster cluster = SimCluster.started();

    @BeforeEach
    void configure() {
        cluster.customize = settings -> settings.withSegments(new TreeMap<>(Map.of("fabric", settings.uplink())));
        for (NodeDriver node : cluster.nodes()) {
            for (String name : List.of(TunnelType.VXLAN.port(), ProbeNetwork.INTERFACE)) {
                int number = 80 + node.ovs.ports.size();
                node.ovs.ports.put(name, new SwitchPort(number, name, new MacAddress(number)));
            }
        }
        cluster.restartControllers(N1, N2, N3);
        SortedMap<NodeId, IpAddress> gateways = new TreeMap<>(Map.of(N1, GATEWAY_1, N2, GATEWAY_2, N3, GATEWAY_3));
        cluster.log.operator(new Command.CreateSegment(
                new Segment(0, "fabric", IpPrefix.parse("10.99.1.0/24"), gateways).withRouted(true)));
        cluster.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "web", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)
                        .withForwarding(Forwarding.TUNNEL)));
        for (int member = 1; member <= 3; member++) {
            cluster.log.operator(ClusterFixture.createMember(
                    "be" + member, "fabric", MemberKey.parse("10.60.%d.21:80".formatted(member))));
        }
        cluster.log.operator(
                new Command.CreateListener("web", TestObjects.listener(0, "web-http", VIP, Protocol.TCP, 80, 0)));
        cluster.log.elect(N1);
    }

    private NodeDriver n3() {
        return cluster.node(N3);
    }

    private NodeEffect.Announce routes() {
        return n3().wanted(NodeEffect.Announce.class).getLast();
    }

    private ServiceHealth service() {
        return ServiceHealthEvaluator.of(n3().state(), cluster.now()).getFirst();
    }

    private void serve() {
        cluster.until(
                () -> !n3().state().cluster().history().isEmpty() && service().state() == ServiceHealth.State.SERVING,
                LIMIT);
        cluster.run(Duration.ofSeconds(2));
    }

    private void loseOtherControllers() {
        cluster.cut.addAll(List.of("n1-n3", "n2-n3"));
        cluster.log.loseLeader();
    }

    private void loseOtherRacks() {
        loseOtherControllers();
        n3().pathAnswers = _ -> false;
        n3().silent.addAll(List.of(1, 2));
    }

    private void runUnderTraffic(int seconds) {
        for (int second = 0; second < seconds; second++) {
            n3().ovs.flows.keySet().forEach(flow -> n3().ovs.packets.merge(flow, 1L, Long::sum));
            cluster.run(Duration.ofSeconds(1));
        }
    }

    @Test
    void sourcesAreAnnouncedWhileTheVipWaitsForTheFirstProbes() {
        cluster.log.operator(new Command.SetListener(
                "web",
                cluster.log
                        .state()
                        .model()
                        .listener("web-http")
                        .orElseThrow()
                        .withWhenEmpty(new EmptyPolicy.Withdraw())));
        cluster.nodes().forEach(node -> node.muted.add(NodeEffect.Probe.class));

        cluster.until(() -> !n3().wanted(NodeEffect.Announce.class).isEmpty(), LIMIT);

        assertEquals(Set.of(GATEWAY_1, GATEWAY_2, GATEWAY_3), routes().addresses());
        assertFalse(n3().report().announced());
    }

    @Test
    void peersAddressesAreBackupsAndGetNoArp() {
        serve();

        assertEquals(Set.of(VIP, GATEWAY_1, GATEWAY_2, GATEWAY_3), routes().addresses());
        assertEquals(Set.of(GATEWAY_1, GATEWAY_2), routes().backups());
        assertEquals(List.of(), n3().wanted(NodeEffect.SendFrames.class));
        assertEquals(Map.of(), cluster.log.state().movedGateways());
    }

    @Test
    void restartChangesNoFlowAndNoRouteWhileTheGossipIsLate() {
        serve();
        NodeEffect.Announce before = routes();

        cluster.cut.addAll(List.of("n1-n3", "n2-n3"));
        cluster.restartControllers(N3);
        cluster.run(Duration.ofSeconds(2));
        cluster.cut.clear();
        cluster.run(Duration.ofSeconds(3));

        assertEquals(Set.of(before), Set.copyOf(n3().wanted(NodeEffect.Announce.class)));
        assertEquals(List.of(), n3().wanted(NodeEffect.Withdraw.class));
        assertEquals(List.of(), n3().wanted(NodeEffect.ChangeSwitch.class));
    }

    @Test
    void vipIsABackupFromTheCutUntilTheNodeHasALeader() {
        serve();

        loseOtherRacks();
        cluster.until(() -> routes().backups().contains(VIP), Duration.ofSeconds(1));
        assertTrue(n3().report().routes().lastResort());

        cluster.cut.clear();
        n3().silent.clear();
        cluster.run(Duration.ofSeconds(2));
        assertTrue(routes().backups().contains(VIP));

        cluster.log.elect(N1);
        cluster.until(() -> !routes().backups().contains(VIP), LIMIT);
        assertFalse(n3().report().routes().lastResort());
    }

    @Test
    void deadControllersWithLiveSwitchesDemoteNothing() {
        serve();

        loseOtherControllers();
        cluster.run(Duration.ofSeconds(5));

        assertEquals(Set.of(GATEWAY_1, GATEWAY_2), routes().backups());
    }

    @Test
    void loneSurvivorUsesItsOwnMemberAndKeepsTheOpenConnections() {
        serve();

        loseOtherRacks();
        runUnderTraffic(7);

        assertEquals(Set.of(3), n3().state().takeover().emergency().membersOf(WEB));
        var pool = n3().state().datapath().verified().orElseThrow().pool(WEB).orElseThrow();
        assertEquals(
                pool.table().slotsByMember(),
                pool.tracking().failOpenOwners().orElseThrow().slotsByMember());
        assertEquals(ServiceHealth.State.DEGRADED, service().state());
    }

    @Test
    void nodeWithoutClientsKeepsItsTableAndReportsNoMemberDown() {
        serve();

        loseOtherRacks();
        cluster.run(LIMIT);

        assertEquals(Map.of(), n3().state().takeover().emergency().members());
        assertTrue(n3().state().probes().find(1).orElseThrow().health().isEmpty());
    }
}
