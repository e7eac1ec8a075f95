package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.HostRoutes;
import io.quorumlb.node.core.query.AddressInUse;
import io.quorumlb.node.core.query.GenerationVerification;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.query.NewAddresses;
import io.quorumlb.node.core.query.RedundancyCheck;
import io.quorumlb.node.core.query.RemainingNodes;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.query.VipCheck;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.Redundancy;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.WitnessWarnings;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.hash.Fingerprint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The forwarders n1 and n2 with the witness n3, led by n1. */
@Tag("slow")
class WitnessTest {
    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Duration GRACE = Duration.ofSeconds(15);

    private final SimCluster cluster = SimCluster.started();

    @BeforeEach
    void converge() {
        ClusterFixture.NODES.forEach(node -> cluster.disks.put(node, "disk of " + node));
        cluster.customize = settings -> {
            NodeSettings listed =
                    settings.withMembership(settings.membership().withWitnesses(new TreeSet<>(List.of(N3))));
            return settings.self().equals(N3) ? withoutSwitch(listed) : listed;
        };
        cluster.restartControllers(N1, N2, N3);
        cluster.node(N3).muted.add(NodeEffect.ReadNetwork.class);
        ClusterFixture.configure(cluster.log);
        cluster.log.elect(N1);
        cluster.until(
                () -> cluster.verified(ClusterFixture.FOUR_UP, N1, N2)
                        && cluster.log.state().nodes().isWitness(N3),
                GRACE);
        cluster.run(SOON);
    }

    private static NodeSettings withoutSwitch(NodeSettings settings) {
        return settings.with()
                .uplink(Attachment.NONE)
                .nextHops(new TreeMap<>())
                .segments(new TreeMap<>())
                .bgp(false)
                .build();
    }

    private NodeState state(NodeId node) {
        return cluster.node(node).state();
    }

    private boolean leads(NodeId node) {
        return state(node).leadership() instanceof Leadership.Leading;
    }

    private void lose(NodeId node) {
        cluster.node(node).frozen = true;
        cluster.nodes().forEach(other -> other.pathAnswers = target -> !target.equals(node));
    }

    private boolean ownsGateways(NodeId node) {
        return cluster.log.state().gateways().stream()
                .anyMatch(gateway -> cluster.log.state().ownerOf(gateway).equals(node));
    }

    private ServiceHealth service(NodeId observer) {
        return ServiceHealthEvaluator.of(state(observer), cluster.now()).getFirst();
    }

    private Optional<String> objection(NodeId node) {
        return RemainingNodes.without(state(N1), node, cluster.now()).quorumProblem(node);
    }

    private List<String> warnings() {
        return WitnessWarnings.blind(state(N1), cluster.now());
    }

    private void connectUplink(NodeId node, InterfacePrefix network) {
        var routes = new TreeMap<>(Map.of(network, Optional.<IpAddress>empty()));
        NodeDriver driver = cluster.node(node);
        driver.network = driver.network.withHostRoutes(new HostRoutes(new TreeMap<>(Map.of("uplink", routes)), false));
    }

    private Outcome apply(Command command) {
        return StateMachine.apply(cluster.log.state(), command).outcome();
    }

    private void assertRejected(Command command, String message) {
        String actual = assertInstanceOf(Outcome.Rejected.class, apply(command)).message();
        assertTrue(actual.contains(message), actual);
    }

    @Test
    void twoHostsAreRedundantUntilOneIsInMaintenance() {
        assertEquals(new Redundancy(List.of(), ""), RedundancyCheck.of(state(N3), cluster.now()));

        cluster.log.operator(new Command.SetMaintenance(N2, Command.Service.OUT, "test", "admin", new TreeSet<>(), 0));
        cluster.run(GRACE);

        assertEquals(
                List.of(new Redundancy.Risk(N1, "no node could fully take over VIP 10.99.0.10: n2 is in maintenance")),
                RedundancyCheck.of(state(N3), cluster.now()).risks());
    }

    @Test
    void connectionLimitFollowsTheHigherCountOfTwoHostsAndHoldsWhenOneIsLost() {
        cluster.log.operator(new Command.UpdatePool(
                "web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT).and(PoolFields.MEMBER_MAX_CONNECTIONS.to(10))));
        var counts = new OpenConnections(
                new TreeMap<>(Map.of(new OpenConnections.Key(1, 1), new OpenConnections.Count(10, 0, 0))));
        cluster.node(N1).deliver(new NodeEvent.ConnectionsCounted(Optional.of(counts)));
        cluster.node(N2).deliver(new NodeEvent.ConnectionsCounted(Optional.of(OpenConnections.NONE)));
        BooleanSupplier full = () -> cluster.log
                .state()
                .generation(ClusterFixture.WEB)
                .orElseThrow()
                .load()
                .full()
                .contains(1);
        cluster.run(SOON.multipliedBy(2));
        assertTrue(full.getAsBoolean());

        lose(N2);
        cluster.run(GRACE);
        assertTrue(full.getAsBoolean());
    }

    @Test
    void witnessIsNoMissingForwarderAndIdles() {
        for (NodeId observer : ClusterFixture.NODES) {
            assertEquals(
                    "CONVERGED 2/2, witness: n3",
                    ClusterViews.of(state(observer), cluster.now()).summary());
            assertEquals(ServiceHealth.State.SERVING, service(observer).state());
            assertEquals(List.of(), StateFindings.of(state(observer), cluster.now()));
        }
        assertFalse(ownsGateways(N3), "the gateways that the fixture gives n3 have moved");
        assertTrue(state(N3).ready());
        cluster.until(() -> state(N3).schedule().idle(), GRACE);
    }

    @Test
    void lostWitnessEndsConvergenceButDegradesNoService() {
        lose(N3);
        cluster.run(GRACE);

        assertEquals(ServiceHealth.State.SERVING, service(N1).state());
        String summary = ClusterViews.of(state(N1), cluster.now()).summary();
        assertTrue(summary.startsWith("NOT CONVERGED 2/2, witness: n3: witness n3 unreachable"), summary);
        assertTrue(objection(N2).orElseThrow().contains("witness n3 is unavailable"));
    }

    @Test
    void leadingWitnessFailsOverBeforeItTransfersLeadership() {
        lose(N1);
        cluster.log.elect(N3);

        cluster.until(() -> !ownsGateways(N1), SOON);
        assertTrue(leads(N3));
        cluster.until(() -> leads(N2), GRACE);
    }

    @Test
    void leadingWitnessKeepsTheGatewaysOfASwitchThatResponds() {
        cluster.node(N1).frozen = true;
        cluster.log.elect(N3);
        cluster.run(Duration.ofSeconds(4));

        assertTrue(ownsGateways(N1));
    }

    @Test
    void oneForwarderAndTheWitnessDecideAndVerify() {
        lose(N2);
        cluster.answers(ClusterFixture.BE1, false);
        cluster.until(() -> cluster.verified(ClusterFixture.WITHOUT_BE1, N1), GRACE);
        cluster.run(Duration.ofSeconds(3));

        GenerationVerification result =
                GenerationVerifications.of(state(N3), ClusterFixture.WEB, cluster.generation(), 0, cluster.now());
        assertTrue(result.complete(), result::toString);
        assertEquals(List.of(N1), result.verifiedBy());
    }

    @Test
    void witnessLeadsWhileNoForwarderCan() {
        lose(N1);
        cluster.log.operator(new Command.SetMaintenance(N2, Service.OUT, "", "", new TreeSet<>(), 0));
        cluster.log.elect(N3);
        cluster.answers(ClusterFixture.BE1, false);
        cluster.run(GRACE);

        assertTrue(leads(N3));
        assertTrue(cluster.verified(ClusterFixture.WITHOUT_BE1, N2));
    }

    @Test
    void transfersBackOffWhileLeadershipKeepsReturning() {
        lose(N1);
        int transfers = 0;
        cluster.log.elect(N3);
        for (int second = 0; second < 200; second++) {
            cluster.run(Duration.ofSeconds(1));
            if (leads(N2)) {
                transfers++;
                cluster.log.elect(N3);
            }
        }

        assertEquals(4, transfers, "after 5, 25, 65 and 145 s");
    }

    @Test
    void maintenanceGuardCountsTheWitnessAndKeepsOneNodeOutAtATime() {
        assertEquals(Optional.empty(), objection(N2));
        assertEquals(Optional.empty(), objection(N3));

        cluster.log.operator(new Command.SetMaintenance(N2, Service.OUT, "", "", new TreeSet<>(List.of(N1, N3)), 2));
        cluster.run(SOON);

        assertTrue(objection(N1).orElseThrow().contains("would lose quorum"));
        assertTrue(objection(N3).orElseThrow().contains("would lose quorum"));
        assertRejected(
                new Command.SetMaintenance(N1, Service.OUT, "", "", new TreeSet<>(List.of(N2, N3)), 1),
                "last node that forwards");
    }

    @Test
    void membershipKeepsAForwarderAndTheKindOfEachNode() {
        ClusterNode witness = cluster.log.state().nodes().members().lastEntry().getValue();
        assertRejected(new Command.SetNode(Optional.of(witness), witness.withWitness(false)), "cannot change its kind");
        assertRejected(new Command.SetNode(Optional.of(witness), witness.with(VotingRole.NON_VOTER)), "exists to vote");
        assertRejected(new Command.CreateSegment(ClusterFixture.segment("p4", 50)), "n3 is a witness");

        cluster.log.operator(new Command.RemoveNode(N2));
        assertRejected(new Command.RemoveNode(N1), "last node that forwards");
    }

    @Test
    void clusterOfTwoIsToldAboutTheWitness() {
        assertEquals(Optional.empty(), WitnessWarnings.missing(state(N1).settings()));
        cluster.log.operator(new Command.RemoveNode(N3));
        cluster.run(SOON);

        assertTrue(WitnessWarnings.missing(state(N1).settings()).orElseThrow().contains("--witness"));
    }

    @Test
    void loneForwarderWithAWitnessIsToldAboutASecondOne() {
        cluster.log.operator(new Command.RemoveNode(N2));
        cluster.run(SOON);

        assertTrue(WitnessWarnings.missing(state(N1).settings()).orElseThrow().contains("add a second forwarder"));
    }

    @Test
    void forwardersWithDifferentHashesKeepServingAndBothReportIt() {
        cluster.node(N2).ovs.fingerprint =
                new Fingerprint(Fingerprint.digest(List.of(1)), Fingerprint.digest(List.of(2)));
        cluster.restartControllers(N2);
        cluster.run(GRACE);

        for (NodeId node : List.of(N1, N2)) {
            String text = cluster.node(node)
                    .report()
                    .condition(FindingCode.SLOT_FUNCTION)
                    .orElseThrow()
                    .text();
            assertTrue(text.contains("install the same Open vSwitch version on both"), text);
            assertTrue(cluster.log.state().inService(node));
        }

        cluster.node(N2).ovs.fingerprint = Fingerprint.predicted();
        cluster.restartControllers(N2);
        cluster.until(
                () -> cluster.node(N1)
                        .report()
                        .condition(FindingCode.SLOT_FUNCTION)
                        .isEmpty(),
                GRACE);
    }

    @Test
    void witnessChecksNewVipsAgainstTheForwardersUplinks() {
        connectUplink(N2, InterfacePrefix.parse("10.10.0.0/24"));
        cluster.run(SOON);
        IpAddress vip = IpAddress.parse("10.10.0.99");
        Listener listener = cluster.log
                .state()
                .model()
                .listeners()
                .values()
                .iterator()
                .next()
                .withName("new")
                .withVip(vip);

        assertTrue(VipCheck.conflict(state(N3), IpAddress.parse("10.10.0.1"))
                .orElseThrow()
                .contains("the next hop of node 'n1'"));
        assertEquals(
                List.of(new NewAddresses.Claim(vip, "", ObjectKind.LISTENER, "new", "vip")),
                NewAddresses.of(state(N3), new Command.CreateListener("web", listener))
                        .orElseThrow());
        assertEquals(List.of(N2, N1), AddressInUse.attachedPeers(state(N3), "", List.of(vip)));
    }

    @Test
    void foreignHostOnABgpVipIsReportedAlthoughTheWitnessHasNoUplink() {
        connectUplink(N2, new InterfacePrefix(ClusterFixture.VIP, 24));
        cluster.node(N2).hosts.put(ClusterFixture.VIP, List.of(MacAddress.parse("02:00:00:00:77:01")));

        cluster.until(
                () -> cluster.node(N2)
                        .report()
                        .condition(FindingCode.VIP_CONFLICT)
                        .isPresent(),
                GRACE);
    }

    @Test
    void unreachableMemberIsReportedBeforeTheWitnessDecides() {
        cluster.node(N3).answering.remove(ClusterFixture.BE1);
        cluster.until(() -> !warnings().isEmpty(), GRACE);

        assertTrue(warnings().getFirst().startsWith("witness n3 cannot check be1 of pool web"), warnings()::toString);
        assertEquals(ServiceHealth.State.SERVING, service(N1).state());
        assertTrue(cluster.log.state().inService(N3));

        cluster.node(N3).answering.add(ClusterFixture.BE1);
        cluster.until(() -> warnings().isEmpty(), GRACE);
    }

    @Test
    void memberThatIsDownIsReportedOnlyIfTheWitnessFailsDifferently() {
        cluster.answers(ClusterFixture.BE1, false);
        cluster.run(GRACE);
        assertEquals(List.of(), warnings());

        cluster.node(N3).silent.add(ClusterFixture.BE1);
        cluster.until(() -> !warnings().isEmpty(), GRACE);
    }

    @Test
    void probesThatCannotBeSentAreReportedWithTheirCause() {
        cluster.node(N3).error = Optional.of("ICMP probes need CAP_NET_RAW");
        cluster.until(() -> !warnings().isEmpty(), GRACE);

        assertTrue(warnings().getFirst().contains("need CAP_NET_RAW"), warnings()::toString);
    }

    @Test
    void forwarderThatIsConfiguredAsAWitnessLosesItsGateways() {
        cluster.customize = WitnessTest::withoutSwitch;
        cluster.restartControllers(N2);
        cluster.until(() -> !ownsGateways(N2), GRACE);

        assertTrue(cluster.node(N2)
                .report()
                .condition(FindingCode.WITNESS_MISMATCH)
                .isPresent());
    }
}
