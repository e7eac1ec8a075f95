package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.install.TrafficCounters;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs a cluster whose pool uses source NAT and has a member behind a router. */
class SourceNatClusterTest {
    private static final IpAddress ROUTER = IpAddress.parse("10.20.0.1");
    private static final MacAddress ROUTER_MAC = MacAddress.parse("02:00:00:00:bb:01");
    private static final int FAR = 5;
    private static final Duration SETTLE = Duration.ofSeconds(10);

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void configure() {
        cluster.run(SETTLE);
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        Segment segment = cluster.log.state().model().segmentOf(ROUTER).orElseThrow();
        cluster.log.operator(new Command.SetSegmentGateways(new Segment(
                segment.id(),
                segment.name(),
                List.of(segment.networks().getFirst().withRouter(Optional.of(ROUTER))))));
        cluster.log.operator(ClusterFixture.createMember("far", "p2", MemberKey.parse("198.51.100.7:8080")));
        routerAt(ROUTER_MAC);
        cluster.answers(FAR, true);
        cluster.run(SETTLE);
    }

    private void routerAt(MacAddress mac) {
        cluster.nodes().forEach(node -> node.hosts.put(ROUTER, List.of(mac)));
    }

    private Collection<Flow> flows() {
        return cluster.node(N2).ovs.flows.values();
    }

    private boolean keepsConnections(int member) {
        return flows().stream()
                .filter(flow -> flow.key().table() == PipelineTable.KNOWN_MEMBER.id())
                .anyMatch(flow -> FlowCounterKey.of(flow).contains(new FlowCounterKey.Forwarded(1, member)));
    }

    private void count(FlowCounterKey counted, long packets) {
        FakeSwitch ovs = cluster.node(N2).ovs;
        Flow flow = flows().stream()
                .filter(candidate -> FlowCounterKey.of(candidate).contains(counted))
                .findFirst()
                .orElseThrow();
        ovs.packets.merge(flow.key(), packets, Long::sum);
        cluster.run(SETTLE);
    }

    @Test
    void memberBehindARouterFollowsTheRoutersMacAddress() {
        assertEquals(ROUTER_MAC, ReadBack.memberMacs(flows()).get(FAR));
        MacAddress standby = MacAddress.parse("02:00:00:00:bb:02");
        routerAt(standby);
        cluster.run(SETTLE);
        assertEquals(standby, ReadBack.memberMacs(flows()).get(FAR));
    }

    @Test
    void restartedControllerWritesNoFlowUntilItsSilentRouterCountsAsLost() {
        cluster.restartControllers(N2);
        cluster.answers(FAR, true);
        cluster.run(Duration.ofSeconds(3));
        assertTrue(cluster.node(N2).state().datapath().verified().isPresent());
        assertEquals(List.of(), cluster.node(N2).wanted(NodeEffect.ChangeSwitch.class));

        cluster.until(() -> cluster.log.state().isFailedOver(N2), SETTLE);
    }

    @Test
    void drainedMemberKeepsItsConnectionsUntilItIsDeleted() {
        cluster.admin("far", AdminState.DRAINED);
        cluster.run(SETTLE);
        assertTrue(keepsConnections(FAR));
        count(new FlowCounterKey.Heard(FAR), 7);
        count(new FlowCounterKey.Ended(FAR), 2);
        assertEquals(
                List.of(5L),
                TrafficCounters.view(cluster.node(N2).state(), cluster.now()).orElseThrow().leaving().stream()
                        .map(leaving -> leaving.connections())
                        .toList());
        cluster.log.operator(new Command.DeleteMember("web", "far"));
        cluster.run(SETTLE);
        assertFalse(keepsConnections(FAR));
    }

    @Test
    void memberDeletedWithoutADrainKeepsItsConnectionsAcrossARestart() {
        cluster.log.operator(new Command.DeleteMember("web", "far"));
        cluster.run(SETTLE);
        cluster.restartControllers(N2);
        cluster.run(SETTLE);
        assertTrue(keepsConnections(FAR));
        assertEquals(ROUTER_MAC, ReadBack.memberMacs(flows()).get(FAR));
    }

    @Test
    void failedMemberLosesItsConnectionsUntilItRecovers() {
        cluster.answers(FAR, false);
        cluster.run(SETTLE);
        assertFalse(keepsConnections(FAR));
        assertTrue(keepsConnections(ClusterFixture.BE1));
        cluster.answers(FAR, true);
        cluster.run(Duration.ofMinutes(1));
        assertTrue(keepsConnections(FAR));
    }

    @Test
    void doctorReportsPortExhaustionForAnHour() {
        Function<Duration, List<String>> findings = later ->
                StateFindings.of(cluster.node(N2).state(), cluster.now().plus(later)).stream()
                        .filter(finding -> finding.code() == FindingCode.SOURCE_PORTS_EXHAUSTED)
                        .map(Condition::text)
                        .toList();
        assertEquals(List.of(), findings.apply(Duration.ZERO));
        count(new FlowCounterKey.Dropped(DropCause.NO_SOURCE_PORT, PipelineTable.TRANSLATED.id(), WEB, FAR), 3);
        String message = findings.apply(Duration.ZERO).getFirst();
        assertTrue(message.matches("source NAT dropped 3 packets, .*member far at 198.51.100.7:8080"), message);
        assertEquals(List.of(), findings.apply(Duration.ofMinutes(61)));
    }
}
