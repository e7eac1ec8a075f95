package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.forwarding.ProbeObstacles;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.MissingObservations;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.flow.SwitchPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that a member without observations is explained by its cause. */
class MissingObservationsTest {
    private static final Duration PAST_GRACE = Duration.ofSeconds(8);
    private static final int NEW_MEMBER = 5;

    private final SimCluster cluster = SimCluster.converged();

    private NodeState state(NodeId node) {
        return cluster.node(node).state();
    }

    private Member member(int id) {
        return cluster.log.state().model().members().find(id).orElseThrow();
    }

    private Optional<String> obstacle(NodeId node, int member) {
        return ProbeObstacles.of(state(node), member(member), cluster.now());
    }

    private List<String> findings(NodeId node, FindingCode code) {
        return StateFindings.of(state(node), cluster.now()).stream()
                .filter(finding -> finding.code() == code)
                .map(Condition::text)
                .toList();
    }

    private void addMemberInSegmentDmz(NodeId... attached) {
        cluster.log.operator(new Command.CreateSegment(
                new Segment(0, "dmz", IpPrefix.parse("10.50.0.0/24"), new TreeMap<NodeId, IpAddress>())));
        cluster.run(Duration.ofMillis(100));
        assertEquals(List.of(), findings(N1, FindingCode.SEGMENT_UNATTACHED), "the segment has no member");
        for (NodeId id : attached) {
            attach(cluster.node(id), "10.50.0.1" + id.value().substring(1));
        }
        cluster.log.operator(ClusterFixture.createMember("far", "dmz", MemberKey.parse("10.50.0.2:8080")));
        cluster.answers(NEW_MEMBER, true);
    }

    private static void attach(NodeDriver node, String address) {
        for (String port : List.of("x-dmz", "dmz")) {
            int number = node.ovs.ports.size() + 1;
            node.ovs.ports.put(port, new SwitchPort(number, port, new MacAddress(number)));
        }
        setAddress(node, address);
        node.hosts.put(IpAddress.parse("10.50.0.2"), List.of(ClusterFixture.mac(NEW_MEMBER)));
        var segments = new TreeMap<>(node.state().settings().segments());
        segments.put("dmz", new Attachment("x-dmz", "dmz"));
        node.deliver(new NodeEvent.AttachmentsChanged(segments));
    }

    private static void setAddress(NodeDriver node, String address) {
        var interfaces = new TreeMap<>(node.network.interfaces());
        interfaces.put(
                "dmz",
                new InterfaceAddress(
                        IpAddress.parse(address),
                        new MacAddress(0x0200_0000_5000L + node.self.value().charAt(1))));
        node.network = new NetworkView(interfaces, node.network.neighbours());
    }

    private String firstReason() {
        return ServiceHealthEvaluator.of(state(N1), cluster.now())
                .getFirst()
                .reasons()
                .getFirst();
    }

    @Test
    void segmentWithoutAnyNodeIsNamed() {
        addMemberInSegmentDmz();
        cluster.run(PAST_GRACE);

        assertEquals(Optional.of("node.yaml has no link to segment dmz"), obstacle(N2, NEW_MEMBER));
        assertEquals(
                List.of("node.yaml has no link to segment dmz, so this node cannot probe or forward to web/far"),
                findings(N2, FindingCode.SEGMENT_UNATTACHED));
        assertEquals("far: nodes n1, n2, n3 have no link to segment dmz", firstReason());
        assertTrue(findings(N1, FindingCode.MEMBERS_UNOBSERVED).getFirst().endsWith("no link to segment dmz"));
        assertEquals(Optional.empty(), obstacle(N2, ClusterFixture.BE1));
    }

    @Test
    void memberThatOnlyAMinorityCanProbeIsNotCalledHealthy() {
        addMemberInSegmentDmz(N1);
        cluster.run(PAST_GRACE);

        assertEquals(Optional.empty(), obstacle(N1, NEW_MEMBER));
        assertEquals("far: nodes n2, n3 have no link to segment dmz", firstReason());
        assertEquals(
                Optional.of("no link to segment dmz"),
                MissingObservations.of(state(N1), N3, member(NEW_MEMBER), cluster.now()));
    }

    @Test
    void nodeWithoutTheSegmentNamesItForThePoolThatItCannotInstall() {
        addMemberInSegmentDmz(N1, N2);
        cluster.until(() -> cluster.node(N3).web().detail().equals("no link to segment dmz"), PAST_GRACE);
    }

    @Test
    void interfaceWithAnAddressOfOnlyTheOtherFamilyIsNamed() {
        addMemberInSegmentDmz(N1, N2, N3);
        setAddress(cluster.node(N2), "fd00:50::12");
        cluster.run(PAST_GRACE);

        String reason = "interface dmz of segment dmz has no address in 10.50.0.0/24";
        assertEquals(Optional.of(reason), obstacle(N2, NEW_MEMBER));
        assertTrue(findings(N2, FindingCode.SEGMENT_UNATTACHED).getFirst().startsWith(reason));
        assertEquals(List.of(), findings(N1, FindingCode.SEGMENT_UNATTACHED));
    }

    @Test
    void staleObservationIsExplainedByTheSwitchOrALocalError() {
        cluster.node(N2).ovs.reachable = false;
        cluster.node(N3).error = Optional.of("too many open files");
        cluster.run(PAST_GRACE);

        assertTrue(obstacle(N2, ClusterFixture.BE1).orElseThrow().startsWith("the switch is unavailable: "));
        assertTrue(obstacle(N3, ClusterFixture.BE1).orElseThrow().endsWith("too many open files"));
    }

    @Test
    void alternatingResultsAreNamed() {
        cluster.log.operator(ClusterFixture.createMember("new", "p2", MemberKey.parse("10.20.0.2:8081")));
        NodeDriver n1 = cluster.node(N1);
        cluster.until(
                () -> {
                    cluster.answers(NEW_MEMBER, n1.probesOf(NEW_MEMBER).size() % 2 == 0);
                    return obstacle(N1, NEW_MEMBER).isPresent();
                },
                PAST_GRACE);

        assertEquals(
                Optional.of("the results alternate, without 2 successes or 3 failures in a row"),
                obstacle(N1, NEW_MEMBER));
    }
}
