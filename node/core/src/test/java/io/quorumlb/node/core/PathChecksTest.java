package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.OwnedVipCluster.MEMBER;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.path.PathConditions;
import io.quorumlb.node.core.query.RedundancyCheck;
import io.quorumlb.node.core.report.NodeConditions;
import io.quorumlb.node.core.report.Redundancy;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.packet.PathCheck.Outcome;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A source NAT pool whose members block some nodes' source addresses, while their health checks pass. */
@Tag("slow")
class PathChecksTest {
    private static final int SECOND = MEMBER + 1;
    private static final Duration BOUND = Duration.ofSeconds(15);
    private static final Duration ROUTINE = Duration.ofSeconds(80);
    private static final SimCluster SETTLED = settle();

    private final OwnedVipCluster cluster = new OwnedVipCluster(SETTLED.copy());
    private final SimCluster sim = cluster.sim;

    private static SimCluster settle() {
        SimCluster sim = new OwnedVipCluster().sim;
        sim.log.operator(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.log.operator(new Command.CreateMember(
                "app", "p2", new Member(0, 0, 0, "app2", MemberKey.parse("10.20.0.3:9090"), 1, AdminState.ENABLED)));
        sim.answers(SECOND, true);
        sim.run(Duration.ofSeconds(20));
        sim.forget();
        return sim;
    }

    private void ban(NodeId node, Outcome outcome, Integer... members) {
        sim.node(node).paths = check -> List.of(members).contains(check.memberId())
                ? check.ended(outcome)
                : new PathCheck.Result(check, Outcome.ACCEPTED, 1500);
    }

    private void reject(NodeId node, Predicate<PathCheck> rejected) {
        sim.node(node).paths = check -> rejected.test(check)
                ? check.ended(Outcome.REJECTED)
                : new PathCheck.Result(check, Outcome.ACCEPTED, 1500);
    }

    /** Counts a client's SYN to each member. */
    private void connect(NodeId node) {
        count(node, FlowCounterKey.Opened.class, 1);
    }

    private void count(NodeId node, Class<? extends FlowCounterKey> kind, long packets) {
        FakeSwitch ovs = sim.node(node).ovs;
        ovs.flows.values().stream()
                .filter(flow -> FlowCounterKey.of(flow).stream().anyMatch(kind::isInstance))
                .forEach(flow -> ovs.packets.merge(flow.key(), packets, Long::sum));
    }

    /** Counts SYNs and SYN-ACKs for each member on n1, once per second. */
    private void serve(int opened, int accepted, int seconds) {
        for (int second = 0; second < seconds; second++) {
            count(N1, FlowCounterKey.Opened.class, opened);
            count(N1, FlowCounterKey.Accepted.class, accepted);
            sim.run(Duration.ofSeconds(1));
        }
    }

    private List<PathCheck> checks(NodeId node) {
        return sim.node(node).wanted(NodeEffect.CheckPaths.class).stream()
                .flatMap(effect -> effect.checks().stream())
                .toList();
    }

    private List<String> findings(NodeId node) {
        return NodeConditions.of(sim.node(node).state()).stream()
                .filter(condition -> condition.code() == FindingCode.PATH_BLOCKED)
                .map(Condition::text)
                .toList();
    }

    private boolean serves(int member) {
        ClusterState state = sim.log.state();
        return state.generation(
                        state.model().members().find(member).orElseThrow().poolId())
                .orElseThrow()
                .serves(member);
    }

    private String explain(int member) {
        NodeState state = sim.node(N1).state();
        return PathConditions.describe(
                state, state.cluster().model().members().find(member).orElseThrow(), sim.now());
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECTED", "TIMED_OUT"})
    void bannedOwnerLosesTheVipAndKeepsItsServiceAndGateways(Outcome outcome) {
        ban(N1, outcome, MEMBER);
        connect(N1);
        cluster.awaitMovedFrom(OF_N1, N1, BOUND);
        sim.run(BOUND);

        assertTrue(sim.log.state().inService(N1));
        assertEquals(Map.of(), sim.log.state().movedGateways());
        assertTrue(serves(MEMBER));
        assertEquals(
                List.of("member app/app1 at 10.20.0.2:9090 %s connections from source address %s"
                        .formatted(
                                outcome == Outcome.REJECTED ? "rejects" : "drops",
                                checks(N1).getFirst().source())),
                findings(N1));
    }

    /** Makes a member respond to all nodes after a delay. The health checks pass as before. */
    private void delay(int member, Duration roundTrip) {
        sim.nodes()
                .forEach(node -> node.paths = check -> {
                    Duration time = check.memberId() == member ? roundTrip : Duration.ZERO;
                    return time.compareTo(check.timeout()) < 0
                            ? new PathCheck.Result(check, Outcome.ACCEPTED, 1500, time)
                            : check.ended(Outcome.TIMED_OUT);
                });
    }

    @ParameterizedTest
    @CsvSource({"500, 500", "2000, 500", "4000, 5000"})
    void memberThatBecomesDistantCostsOneMoreCheck(int roundTripMillis, int monitorMillis) {
        sim.log.operator(new Command.UpdatePool(
                "app",
                PoolFields.MONITOR.to(TestObjects.monitor(
                        new MonitorCheck.Tcp(), Duration.ofSeconds(5), Duration.ofMillis(monitorMillis), 2, 3))));
        Duration roundTrip = Duration.ofMillis(roundTripMillis);
        delay(MEMBER, roundTrip);
        for (int round = 0; round < 4; round++) {
            connect(N1);
            sim.run(Duration.ofSeconds(5));
        }

        assertTrue(serves(MEMBER));
        // The clients here get no SYN-ACK, because that would replace the checks.
        assertEquals(
                List.of(),
                cluster.service(N2, OF_N1).reasons().stream()
                        .filter(reason -> !reason.contains("handshakes fail"))
                        .toList());
        assertEquals(
                1,
                checks(N1).stream()
                        .filter(check ->
                                check.memberId() == MEMBER && check.timeout().compareTo(roundTrip) <= 0)
                        .count());
    }

    @Test
    void vipGoesOnlyToANodeThatHasPassed() {
        ban(N1, Outcome.TIMED_OUT, MEMBER);
        ban(N2, Outcome.UNKNOWN, MEMBER);
        connect(N1);
        cluster.awaitMovedFrom(OF_N1, N1, BOUND);
        assertEquals(N3, cluster.owner(OF_N1).node());
    }

    private void addTwoMembers() {
        for (int i = 1; i <= 2; i++) {
            var key = MemberKey.parse("10.20.0.2:" + (10_000 + i));
            sim.log.operator(
                    new Command.CreateMember("app", "p2", new Member(0, 0, 0, "more" + i, key, 1, AdminState.ENABLED)));
            sim.answers(SECOND + i, true);
        }
        sim.run(Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECTED", "TIMED_OUT"})
    void vipMovesOnceToTheNodeThatReachesTheLargerShare(Outcome outcome) {
        addTwoMembers();
        ban(N2, outcome, MEMBER);
        ban(N3, outcome, MEMBER);
        sim.run(ROUTINE);
        ban(N1, outcome, SECOND, SECOND + 1, SECOND + 2);
        connect(N1);
        cluster.awaitMovedFrom(OF_N1, N1, BOUND);

        VipOwner moved = cluster.owner(OF_N1);
        sim.run(Duration.ofMinutes(2));
        assertEquals(moved, cluster.owner(OF_N1));
    }

    @Test
    void bansOfEqualSharesMoveNothing() {
        addTwoMembers();
        ban(N2, Outcome.REJECTED, MEMBER);
        ban(N3, Outcome.REJECTED, MEMBER);
        sim.run(ROUTINE);
        VipOwner before = cluster.owner(OF_N1);
        ban(N1, Outcome.REJECTED, SECOND);
        connect(N1);
        sim.run(ROUTINE);
        assertEquals(before, cluster.owner(OF_N1));
    }

    @Test
    void bannedStandbysEndTheRedundancyUntilTheBanIsLifted() {
        ban(N2, Outcome.TIMED_OUT, MEMBER, SECOND);
        ban(N3, Outcome.TIMED_OUT, MEMBER, SECOND);
        VipOwner before = cluster.owner(OF_N1);
        sim.run(ROUTINE);

        assertEquals(before, cluster.owner(OF_N1));
        assertTrue(serves(MEMBER) && serves(SECOND));
        assertEquals(
                List.of(N1),
                RedundancyCheck.of(sim.node(N1).state(), sim.now()).risks().stream()
                        .map(Redundancy.Risk::node)
                        .toList());

        ban(N2, Outcome.TIMED_OUT);
        sim.until(
                () -> RedundancyCheck.of(sim.node(N1).state(), sim.now())
                        .risks()
                        .isEmpty(),
                ROUTINE);
    }

    @Test
    void banOfAllNodesByAllMembersMovesNothingAndShowsAsDown() {
        sim.nodes().forEach(node -> ban(node.self, Outcome.REJECTED, MEMBER, SECOND));
        var owners = sim.log.state().vipOwners();
        connect(N1);
        sim.run(BOUND);

        ServiceHealth health = cluster.service(N2, OF_N1);
        assertEquals(ServiceHealth.State.DOWN, health.state());
        assertTrue(health.reasons().getFirst().contains("rejects connections from source address"), health::toString);
        assertTrue(serves(MEMBER) && serves(SECOND));

        // The nodes notice the end at different times.
        sim.nodes().forEach(node -> ban(node.self, Outcome.REJECTED));
        sim.until(() -> cluster.service(N2, OF_N1).state() == ServiceHealth.State.SERVING, BOUND);
        assertEquals(owners, sim.log.state().vipOwners());
    }

    @Test
    void memberThatBansEveryNodeGetsNoNewConnectionsAndKeepsItsOpenOnes() {
        sim.nodes().forEach(node -> ban(node.self, Outcome.TIMED_OUT, MEMBER));
        var owners = sim.log.state().vipOwners();
        connect(N1);
        sim.until(() -> !serves(MEMBER), BOUND);
        sim.run(BOUND);

        int pool = sim.log.state().model().members().find(MEMBER).orElseThrow().poolId();
        assertFalse(serves(MEMBER));
        assertTrue(sim.log.state().membersWithConnections(pool).contains(MEMBER));
        assertTrue(sim.node(N1).state().probes().find(MEMBER).orElseThrow().up());
        assertEquals(ServiceHealth.State.DEGRADED, cluster.service(N2, OF_N1).state());

        long generation = sim.log.state().generationNumber(pool);
        sim.restartControllers(N3);
        sim.answers(MEMBER, true);
        sim.answers(SECOND, true);
        ban(N3, Outcome.TIMED_OUT, MEMBER);
        sim.run(BOUND);
        assertEquals(generation, sim.log.state().generationNumber(pool));

        sim.nodes().forEach(node -> ban(node.self, Outcome.TIMED_OUT));
        sim.until(() -> serves(MEMBER), BOUND);
        sim.run(BOUND);
        assertEquals(owners, sim.log.state().vipOwners());
    }

    @Test
    void memberThatAdmitsOnlyUdpKeepsItsFlows() {
        sim.log.operator(new Command.CreateListener("app", TestObjects.listener(0, "dns", OF_N1, Protocol.UDP, 53, 0)));
        sim.nodes().forEach(node -> ban(node.self, Outcome.TIMED_OUT, MEMBER));
        connect(N1);
        sim.run(BOUND.multipliedBy(2));

        assertTrue(serves(MEMBER));
        assertEquals(List.of(ServiceHealth.State.DEGRADED, ServiceHealth.State.SERVING), listenerStates());
    }

    private List<ServiceHealth.State> listenerStates() {
        return ServiceHealthEvaluator.of(sim.node(N2).state(), sim.now()).stream()
                .filter(health -> health.listener().vip().equals(OF_N1))
                .map(ServiceHealth::state)
                .toList();
    }

    @Test
    void closedPortAffectsOnlyItsListenerAndHidesNoBanOfAnotherPort() {
        Listener tls = TestObjects.listener(0, "tls", OF_N1, Protocol.TCP, 443, 0);
        sim.log.operator(new Command.CreateListener(
                "app",
                tls.withTraffic(new Traffic.Ports(Protocol.TCP, new PortRange(443, 443), OptionalInt.of(9443)))));
        Predicate<PathCheck> closed = check -> check.target().port() == 9443;
        sim.nodes().forEach(node -> reject(node.self, closed));
        sim.run(BOUND);

        assertEquals(List.of(ServiceHealth.State.SERVING, ServiceHealth.State.DOWN), listenerStates());
        assertTrue(serves(MEMBER) && serves(SECOND));

        reject(N1, closed.or(check -> check.memberId() == MEMBER));
        connect(N1);
        cluster.awaitMovedFrom(OF_N1, N1, BOUND);
    }

    @Test
    void stoppedServerOfASlowlyCheckedPoolIsNoBan() {
        probeRarely();
        sim.answers(MEMBER, false);
        sim.nodes().forEach(node -> ban(node.self, Outcome.REJECTED, MEMBER));
        connect(N1);
        sim.run(BOUND);

        assertEquals(
                List.of(),
                sim.node(N1).wanted(NodeEffect.LogEvent.class).stream()
                        .filter(event -> event.code().equals("path-blocked"))
                        .toList());
    }

    private void probeRarely() {
        sim.log.operator(new Command.UpdatePool(
                "app",
                PoolFields.MONITOR.to(TestObjects.monitor(
                        new MonitorCheck.Tcp(), Duration.ofSeconds(60), Duration.ofMillis(500), 2, 3))));
        sim.run(Duration.ofSeconds(70));
        sim.forget();
    }

    private long probes(NodeId node) {
        return sim.node(node).wanted(NodeEffect.Probe.class).stream()
                .filter(probe -> probe.target().memberId() == MEMBER)
                .count();
    }

    @Test
    void unansweredClientsMakeAllNodesProbeAtOnce() {
        probeRarely();
        sim.until(() -> probes(N1) > 0, ROUTINE);
        sim.run(Duration.ofSeconds(1));
        sim.forget();
        sim.answers(MEMBER, false);
        connect(N1);
        sim.until(() -> probes(N1) > 0, Duration.ofSeconds(6));
        sim.until(() -> probes(N2) > 0 && probes(N3) > 0, Duration.ofSeconds(2));
    }

    @Test
    void refusedClientMakesAllNodesProbeWithoutAFlowDump() {
        probeRarely();
        sim.until(() -> probes(N1) > 0, ROUTINE);
        sim.run(Duration.ofSeconds(1));
        sim.forget();
        sim.answers(MEMBER, false);
        sim.node(N1).deliver(HandshakeStatusTest.observed(Map.of(MEMBER, new RetryCounts(1, 0, 0, 0)), Map.of()));
        sim.until(() -> probes(N1) > 0, Duration.ofMillis(200));
        sim.until(() -> probes(N2) > 0 && probes(N3) > 0, Duration.ofSeconds(1));
    }

    @Test
    void unansweredClientsAreNoVerdictAndAtMostDoubleTheProbes() {
        probeRarely();
        serve(10, 0, 120);

        assertTrue(serves(MEMBER));
        assertTrue(probes(N1) > 2 && probes(N1) <= 4, () -> probes(N1) + " probes");
        assertEquals(2, probes(N2));
    }

    @Test
    void stoppedServerOfAPoolWithoutProbesKeepsItsTraffic() {
        sim.nodes().forEach(node -> cluster.resolveMembers(node.self));
        sim.log.operator(new Command.UpdatePool(
                "app",
                PoolFields.MONITOR.to(TestObjects.monitor(
                        new MonitorCheck.None(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3))));
        sim.run(BOUND);
        sim.nodes().forEach(node -> ban(node.self, Outcome.REJECTED, MEMBER));
        connect(N1);
        sim.run(BOUND.multipliedBy(2));

        assertTrue(serves(MEMBER));
        ServiceHealth health = cluster.service(N2, OF_N1);
        assertEquals(ServiceHealth.State.DEGRADED, health.state());
        assertTrue(health.reasons().getFirst().contains("app1 refuses connections to port 9090"), health::toString);

        sim.nodes().forEach(node -> ban(node.self, Outcome.TIMED_OUT, MEMBER));
        sim.until(() -> !serves(MEMBER), ROUTINE);
    }

    @Test
    void banOutlastsARestartOfTheServer() {
        ban(N1, Outcome.TIMED_OUT, MEMBER);
        connect(N1);
        cluster.awaitMovedFrom(OF_N1, N1, BOUND);
        sim.answers(MEMBER, false);
        sim.until(() -> !serves(MEMBER), BOUND);
        sim.run(BOUND);
        assertEquals(List.of(), findings(N1));

        sim.answers(MEMBER, true);
        sim.until(() -> serves(MEMBER), BOUND);
        sim.run(Duration.ofSeconds(1));
        assertTrue(sim.node(N1).state().service().reportedFaults().stream().anyMatch(NodeFault::confirmed));
    }

    @Test
    void banByManyMembersIsConfirmedAsSoonAsOneByFew() {
        for (int i = 0; i < 100; i++) {
            sim.log.operator(new Command.CreateMember(
                    "app",
                    "p2",
                    new Member(
                            0, 0, 0, "more" + i, MemberKey.parse("10.20.0.2:" + (10_000 + i)), 1, AdminState.ENABLED)));
            sim.answers(SECOND + 1 + i, true);
        }
        sim.run(Duration.ofSeconds(20));
        sim.node(N1).paths = check -> check.ended(Outcome.TIMED_OUT);
        connect(N1);
        cluster.awaitMovedFrom(OF_N1, N1, BOUND);
    }

    @Test
    void unansweredClientsCauseAtMostOneCheckPerMemberInFourSeconds() {
        for (int i = 0; i < 20; i++) {
            connect(N1);
            sim.run(Duration.ofSeconds(1));
        }
        long count =
                checks(N1).stream().filter(check -> check.memberId() == MEMBER).count();
        assertTrue(count >= 4 && count <= 6, () -> count + " checks");
    }

    @Test
    void memberThatAcceptsClientsGetsNoCheckUntilTheyStop() {
        for (int client = 0; client < 20; client++) {
            serve(1, 1, 1);
            sim.run(Duration.ofMillis(6_500));
        }
        assertEquals(List.of(), checks(N1));
        assertTrue(explain(MEMBER).startsWith("port 9090 passed "), () -> explain(MEMBER));

        sim.until(() -> !checks(N1).isEmpty(), Duration.ofMinutes(1));
    }

    @Test
    void synAckThatCountsInTheNextDumpCausesNoCheck() {
        for (int client = 0; client < 8; client++) {
            serve(1, 0, 1);
            serve(0, 1, 1);
            sim.run(Duration.ofMillis(4_500));
        }
        assertEquals(List.of(), checks(N1));
    }

    @Test
    void retriedConnectionIsAPassOfTheMemberThatAcceptsIt() {
        serve(0, 1, 70);
        assertEquals(List.of(), checks(N1));
    }

    @Test
    void rateLimitThatFollowsTheVipMovesNothing() {
        VipOwner before = cluster.owner(OF_N1);
        serve(15, 4, 3);
        ban(N1, Outcome.TIMED_OUT, MEMBER, SECOND);
        // A standby's failure makes the owner check too.
        ban(N3, Outcome.REJECTED, MEMBER);
        serve(15, 4, 90);

        assertFalse(checks(N1).isEmpty());
        assertEquals(List.of(), findings(N1));
        assertEquals(before, cluster.owner(OF_N1));
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECTED", "TIMED_OUT"})
    void earlierSynAcksHideNoBan(Outcome outcome) {
        serve(10, 10, 5);
        ban(N1, outcome, MEMBER, SECOND);
        serve(10, 1, 1);
        cluster.awaitMovedFrom(OF_N1, N1, BOUND.minusSeconds(1));
    }

    /** Gives each node a second source address in the members' segment, from 10.20.0.201 on. */
    private void addSourceAddresses() {
        Segment segment = sim.log.state().model().segment("p2").orElseThrow();
        Segment.Network network = segment.networks().getFirst();
        SortedMap<NodeId, SortedSet<IpAddress>> sources = new TreeMap<>();
        for (NodeId node : List.of(N1, N2, N3)) {
            sources.put(node, new TreeSet<>(List.of(IpAddress.parse("10.20.0." + (201 + sources.size())))));
        }
        sim.log.operator(new Command.SetSegmentGateways(segment.withNetworks(
                List.of(new Segment.Network(network.prefix(), network.gateways(), network.router(), sources)))));
        sim.run(BOUND);
        sim.forget();
    }

    @Test
    void synAcksForOneSourceAddressHideNoBanOfAnother() {
        addSourceAddresses();
        serve(10, 10, 65);
        assertEquals(List.of(), checks(N1));

        reject(N1, check -> check.source().equals(IpAddress.parse("10.20.0.201")));
        serve(10, 5, 15);
        assertNotEquals(N1, cluster.owner(OF_N1).node());
    }

    @Test
    void rateLimitOfSeveralSourceAddressesMovesTheVipOnce() {
        addSourceAddresses();
        Set<VipOwner> owners = new HashSet<>();
        for (int second = 0; second < 120; second++) {
            VipOwner owner = cluster.owner(OF_N1);
            owners.add(owner);
            sim.nodes().forEach(node -> ban(node.self, Outcome.TIMED_OUT));
            ban(owner.node(), Outcome.TIMED_OUT, MEMBER, SECOND);
            count(owner.node(), FlowCounterKey.Opened.class, 15);
            count(owner.node(), FlowCounterKey.Accepted.class, 8);
            sim.run(Duration.ofSeconds(1));
        }
        assertEquals(2, owners.size(), owners::toString);
    }

    @Test
    void synAckEndsAVerdict() {
        sim.nodes().forEach(node -> ban(node.self, Outcome.REJECTED, MEMBER, SECOND));
        connect(N1);
        sim.until(() -> findings(N1).size() == 2, BOUND);
        serve(1, 1, 3);
        assertEquals(List.of(), findings(N1));
    }

    @Test
    void idleNodeChecksEachMemberOncePerMinute() {
        sim.run(Duration.ofMinutes(2));
        assertEquals(
                2,
                checks(N2).stream().filter(check -> check.memberId() == MEMBER).count());
    }

    @Test
    void uncheckedMemberNeverShowsAsPassed() {
        assertTrue(explain(MEMBER).startsWith("port 9090 passed "), () -> explain(MEMBER));
        assertEquals("not checked, because the pool does not use source NAT", explain(1));
    }

    @Test
    void turningTheChecksOffEndsTheFaultAndTheChecks() {
        ban(N1, Outcome.REJECTED, MEMBER);
        connect(N1);
        sim.until(() -> !findings(N1).isEmpty(), BOUND);
        sim.log.operator(new Command.UpdatePool("app", PoolFields.PATH_CHECKS.to(false)));
        sim.run(Duration.ofSeconds(2));
        sim.forget();
        connect(N1);
        sim.run(BOUND);

        assertEquals(List.of(), findings(N1));
        assertEquals(List.of(), sim.node(N1).state().service().reportedFaults());
        assertEquals(List.of(), checks(N1));
        assertEquals("not checked, because the pool has path checks turned off", explain(MEMBER));
    }
}
