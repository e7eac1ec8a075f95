package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.net.ClientRateTag;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PrefixSet;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.forwarding.ClientRateDemand;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.InstalledMeter;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.pipeline.admission.ConnectionRateFlows;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a node maintains and reports the connection rate and the rejection of clients in segments. */
@Tag("slow")
class AdmissionTest {
    private static final Duration AUDIT = Duration.ofSeconds(3);
    private static final int METER = ConnectionRateFlows.meterOf(1);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n1 = cluster.node(ClusterFixture.N1);

    private void limit(int rate) {
        Listener listener = cluster.log.state().model().listeners().find(1).orElseThrow();
        cluster.log.operator(new Command.SetListener("web", listener.withConnectionRate(rate)));
        cluster.run(Duration.ofSeconds(1));
    }

    private static InstalledMeter meter(int rate, long dropped) {
        return new InstalledMeter(Optional.of(new Meter(METER, rate, rate)), dropped, 60 * dropped);
    }

    private List<String> findings(FindingCode code) {
        return StateFindings.of(n1.state(), cluster.now()).stream()
                .filter(finding -> finding.code() == code)
                .map(Condition::text)
                .toList();
    }

    @Test
    void meterIsRepairedSurvivesARestartAndIsRemovedWithItsListener() {
        limit(100);
        assertEquals(Map.of(METER, meter(100, 0)), n1.ovs.meters);

        n1.ovs.meters.put(METER, meter(5, 0));
        n1.ovs.meters.put(METER + 1, meter(5, 0));
        cluster.run(AUDIT);
        assertEquals(Map.of(METER, meter(100, 0)), n1.ovs.meters);
        assertEquals(1, n1.logged("altered meter").size());

        cluster.restartControllers(ClusterFixture.N2);
        cluster.run(AUDIT);
        assertEquals(List.of(), cluster.node(ClusterFixture.N2).wanted(NodeEffect.ChangeSwitch.class));

        cluster.log.operator(new Command.DeleteListener("web-http"));
        cluster.run(AUDIT);
        assertEquals(Map.of(), n1.ovs.meters);
    }

    @Test
    void limitPerClientWaitsForItsPortsSurvivesARestartAndReleasesThePorts() {
        Listener listener = cluster.log.state().model().listeners().find(1).orElseThrow();
        cluster.log.operator(new Command.SetListener("web", listener.withClientConnectionRate(5)));
        cluster.run(AUDIT);
        assertTrue(ClientRateDemand.isNeeded(n1.state()) && ClientRateDemand.lacksPorts(n1.state()));
        assertEquals(List.of(), flows(Cookie.Kind.CLIENT_RATE));

        n1.ovs.ports.put(ClientRateTag.SEND_PORT, new SwitchPort(71, ClientRateTag.SEND_PORT, new MacAddress(71)));
        n1.ovs.ports.put(ClientRateTag.RETURN_PORT, new SwitchPort(72, ClientRateTag.RETURN_PORT, new MacAddress(72)));
        cluster.run(AUDIT);
        assertFalse(ClientRateDemand.lacksPorts(n1.state()) || ClientRateDemand.hasUnusedPorts(n1.state()));
        n1.ovs.packets.put(flows(Cookie.Kind.CLIENT_OVER_RATE).getFirst().key(), 7L);
        cluster.run(AUDIT);
        String finding = findings(FindingCode.CLIENT_CONNECTION_RATE).getFirst();
        assertTrue(finding.contains("pool web drops new connections above its limit per client: 7 packets"), finding);
        assertEquals(List.of(), n1.logged("repairing"));

        cluster.restartControllers(ClusterFixture.N1);
        cluster.run(AUDIT.multipliedBy(3));
        NodeDriver restarted = cluster.node(ClusterFixture.N1);
        assertEquals(List.of(), restarted.wanted(NodeEffect.ChangeSwitch.class));

        cluster.log.operator(new Command.SetListener("web", listener));
        cluster.run(AUDIT);
        assertTrue(ClientRateDemand.hasUnusedPorts(restarted.state()));
    }

    private List<Flow> flows(Cookie.Kind kind) {
        return n1.ovs.flows.values().stream()
                .filter(flow -> Cookie.isKind(flow.cookie(), kind))
                .toList();
    }

    @Test
    void prefixListIsInstalledWhileUsedRepairedAndAdoptedAfterARestart() {
        Supplier<List<Flow>> prefixes = () -> n1.ovs.flows.values().stream()
                .filter(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.PREFIX)
                        && flow.key().priority() == 100)
                .toList();
        Listener listener = cluster.log.state().model().listeners().find(1).orElseThrow();
        cluster.log.operator(new Command.CreatePrefixList(
                new PrefixList(0, "office", PrefixSet.parse(List.of("2001:db8::/32")), ObjectMeta.NONE)));
        cluster.log.operator(new Command.SetListener("web", listener.withAllowList(Optional.of("office"))));
        cluster.run(AUDIT);
        assertEquals(
                List.of("listener web-http allows no client: its allow list office has no IPv4 prefix"),
                findings(FindingCode.LISTENER_CLOSED));

        cluster.log.operator(
                new Command.UpdatePrefixList("office", PrefixSet.parse(List.of("192.0.2.0/24")), PrefixSet.EMPTY));
        cluster.run(AUDIT);
        assertEquals(List.of(), findings(FindingCode.LISTENER_CLOSED));
        n1.ovs.flows.remove(prefixes.get().getFirst().key());
        cluster.run(AUDIT);
        assertEquals(2, prefixes.get().size());

        cluster.restartControllers(ClusterFixture.N2);
        cluster.run(AUDIT);
        assertEquals(List.of(), cluster.node(ClusterFixture.N2).wanted(NodeEffect.ChangeSwitch.class));

        cluster.log.operator(new Command.SetListener("web", listener));
        cluster.run(AUDIT);
        assertEquals(List.of(), prefixes.get());
    }

    @Test
    void doctorNamesTheVipOfDroppedFragmentsAndTheOptionInstallsTheirFlows() {
        Listener listener = cluster.log.state().model().listeners().find(1).orElseThrow();
        assertEquals(List.of(), findings(FindingCode.FRAGMENTS_OFF));
        n1.ovs.flows.values().stream()
                .filter(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.FRAGMENT))
                .forEach(flow -> n1.ovs.packets.put(flow.key(), 3L));
        cluster.run(AUDIT);
        assertEquals(List.of(), findings(FindingCode.FRAGMENTS_OFF), "only TCP is served");
        cluster.log.operator(new Command.SetListener("web", listener.withTraffic(Traffic.port(Protocol.UDP, 53))));
        cluster.run(AUDIT);
        assertTrue(findings(FindingCode.FRAGMENTS_OFF).getFirst().endsWith("some were sent to " + listener.vip()));
        for (boolean enabled : List.of(true, false)) {
            cluster.log.operator(new Command.SetListener("web", listener.withFragments(enabled)));
            cluster.run(AUDIT);
            assertEquals(
                    enabled,
                    n1.ovs.flows.values().stream()
                            .anyMatch(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.REASSEMBLE)));
        }
    }

    @Test
    void dropsAreCountedAcrossAChangeOfTheRate() {
        limit(100);
        assertEquals(List.of(), findings(FindingCode.CONNECTION_RATE));
        n1.ovs.meters.put(METER, meter(100, 30));
        cluster.run(AUDIT);
        limit(200);
        n1.ovs.meters.put(METER, meter(200, 12));
        cluster.run(AUDIT);
        assertEquals(List.of(), n1.logged("repairing"));
        String finding = findings(FindingCode.CONNECTION_RATE).getFirst();
        assertTrue(
                finding.startsWith("a listener of pool web drops new connections above its limit: 42 packets"),
                finding);
    }

    @Test
    void doctorNamesAPoolThatRecentlyRejectedANeighbour() {
        assertEquals(List.of(), findings(FindingCode.NAT_NEIGHBOUR));
        n1.ovs.packets.put(rejections(n1).getFirst().key(), 2L);
        cluster.run(AUDIT);
        assertEquals(1, findings(FindingCode.NAT_NEIGHBOUR).size());
        assertTrue(StateFindings.of(n1.state(), cluster.now().plus(Duration.ofMinutes(11))).stream()
                .noneMatch(finding -> finding.code() == FindingCode.NAT_NEIGHBOUR));
        assertEquals(1, rejections(n1).size(), "one flow for the ports of all segments");
    }

    private static List<Flow> rejections(NodeDriver node) {
        return node.ovs.flows.values().stream()
                .filter(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.NAT_NEIGHBOUR))
                .toList();
    }
}
