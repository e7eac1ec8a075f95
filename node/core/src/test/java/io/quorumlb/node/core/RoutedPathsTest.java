package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.TunnelType;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.query.RoutedPaths;
import io.quorumlb.node.core.query.RoutedPaths.Probe;
import io.quorumlb.node.core.query.RoutedPaths.Way;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.ClusterMembership;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.ovs.flow.SwitchPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests the doctor's findings in a routed segment. RoutedInstallTest sends the requests. */
class RoutedPathsTest {
    private static final Duration TEST_TIME = Duration.ofMillis(900);

    private final SimCluster cluster = SimCluster.started();

    private void start(UnaryOperator<NodeSettings> change) {
        SortedMap<NodeId, Ipv4Address> addresses = new TreeMap<>();
        for (NodeDriver node : cluster.nodes()) {
            addresses.put(
                    node.self, Ipv4Address.parse("10.10.0.1" + node.self.value().substring(1)));
            cluster.disks.put(node.self, "disk-" + node.self);
            for (String port : List.of(ProbeNetwork.INTERFACE, TunnelType.VXLAN.port())) {
                int number = 20 + node.ovs.ports.size();
                node.ovs.ports.put(port, new SwitchPort(number, port, new MacAddress(number)));
            }
        }
        cluster.customize = settings -> change.apply(settings.withMembership(ClusterMembership.configured(addresses))
                .withSegments(new TreeMap<>(Map.of("fabric", settings.uplink()))));
        cluster.restartControllers(N1, N2, N3);
        cluster.log.operator(
                new Command.CreateSegment(ClusterFixture.segment("fabric", 99).withRouted(true)));
        cluster.log.elect(N1);
        cluster.run(Duration.ofSeconds(3));
        export(true);
    }

    private void export(boolean established) {
        for (NodeDriver node : cluster.nodes()) {
            var routes = node.state().announcement().addresses();
            node.network = node.network.withRoutes(
                    new RouteExports(routes, routes, false, List.of(new BgpSession("leaf", established, "")), true));
        }
        cluster.run(Duration.ofSeconds(2));
    }

    private List<Probe> probes(NodeId node) {
        return RoutedPaths.probes(cluster.node(node).state(), cluster.now());
    }

    private List<String> ways(NodeId node) {
        return probes(node).stream()
                .map(probe -> probe.node() + " " + probe.way())
                .toList();
    }

    /** Returns the findings of n1, if these requests get no reply. */
    private List<String> findings(Predicate<Probe> lost) {
        List<Probe> sent = probes(N1);
        cluster.run(TEST_TIME);
        return RoutedPaths.findings(
                        cluster.node(N1).state(),
                        cluster.now(),
                        sent,
                        sent.stream().filter(lost).toList(),
                        TEST_TIME)
                .stream()
                .map(finding -> finding.subject().node() + " " + finding.code().code())
                .toList();
    }

    private List<String> setupProblems() {
        return StateFindings.of(cluster.node(N1).state(), cluster.now()).stream()
                .filter(finding -> finding.code() == FindingCode.ROUTED_SETUP_INCOMPLETE)
                .map(Condition::text)
                .toList();
    }

    @Test
    void lostRequestIsBlamedOnlyOnTheCauseThatTheRepliesLeave() {
        start(UnaryOperator.identity());
        assertEquals(List.of("n1 OWN_ROUTER", "n2 ROUTERS", "n2 TUNNEL", "n3 ROUTERS", "n3 TUNNEL"), ways(N1));
        assertEquals(2, probes(N1).getFirst().burst().hopLimit(), "or a relay would hide one leaf's filter");
        assertEquals(List.of(), setupProblems());
        assertEquals(List.of(), findings(_ -> false));
        assertEquals(
                List.of("n1 peer-tunnel-broken"),
                findings(probe -> probe.way() == Way.TUNNEL && probe.node().equals(N2)));
        assertEquals(List.of("n1 gateway-unrouted"), findings(probe -> probe.way() == Way.OWN_ROUTER));
        assertEquals(
                List.of("n2 gateway-unrouted"), findings(probe -> probe.node().equals(N2)));
        assertEquals(List.of("n1 gateway-unrouted"), findings(_ -> true), "its own router may drop all pings");
    }

    @Test
    void peerThatHasJustDiedIsNoFinding() {
        start(UnaryOperator.identity());
        cluster.node(N2).frozen = true;
        cluster.tick(Duration.ofMillis(20));
        assertEquals(5, probes(N1).size());
        assertEquals(List.of(), findings(probe -> probe.node().equals(N2)));
    }

    @Test
    void nodeInMaintenanceNeitherSendsNorGetsRequests() {
        start(UnaryOperator.identity());
        cluster.log.operator(new Command.SetMaintenance(N2, Command.Service.OUT, "", "", new TreeSet<>(), 0));
        cluster.run(Duration.ofMillis(100));
        assertEquals(List.of("n1 OWN_ROUTER", "n3 ROUTERS", "n3 TUNNEL"), ways(N1));
        assertEquals(List.of(), ways(N2));
    }

    @Test
    void startingNodeAndLostSessionAreNoFindings() {
        start(UnaryOperator.identity());
        export(false);
        assertEquals(List.of(), findings(_ -> true));
        cluster.restartControllers(N1);
        assertEquals(List.of(), ways(N1));
    }

    @Test
    void missingSettingsAreNamed() {
        start(settings -> settings.withBgp(false)
                .withNextHops(new TreeMap<>())
                .withMembership(ClusterMembership.configured(ClusterFixture.controlAddresses())));
        assertEquals(
                List.of(
                        "node.yaml has no 'announce' section, so BIRD cannot announce the node's gateway address",
                        "node.yaml has no uplink.nextHop, the node's own IPv4 router",
                        "the node's address 10.40.0.11 is not an IPv4 address of uplink, where the tunnels between the nodes end"),
                setupProblems().stream()
                        .map(text -> text.replace("segment fabric is routed, but ", ""))
                        .toList());
        assertEquals(List.of(), ways(N1));
    }
}
