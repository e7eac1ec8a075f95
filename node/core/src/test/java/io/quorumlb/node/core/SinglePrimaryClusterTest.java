package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.OwnedVipCluster.LIMIT;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N1;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.install.state.LeaseState;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.SwitchPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The lease, the wait for a fence and the status of a single-primary pool, in a running cluster. */
@Tag("slow")
class SinglePrimaryClusterTest {
    private static final int APP = 2;
    private static final int FIRST = OwnedVipCluster.MEMBER;
    private static final int SECOND = FIRST + 1;

    private final OwnedVipCluster cluster = new OwnedVipCluster();
    private final SimCluster sim = cluster.sim;

    @BeforeEach
    void addStandby() {
        sim.log.operator(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.log.operator(new Command.CreateMember(
                "app", "p2", new Member(0, 0, 0, "app2", MemberKey.parse("10.20.0.3:9090"), 1, AdminState.ENABLED)));
        sim.run(Duration.ofSeconds(3));
    }

    private void convert() {
        sim.log.operator(new Command.UpdatePool("app", PoolFields.SINGLE_PRIMARY.to(true)));
        sim.run(Duration.ofSeconds(3));
    }

    private Optional<Integer> primary() {
        return sim.log.state().generation(APP).flatMap(PoolGeneration::primary);
    }

    private void awaitFence() {
        sim.answers(SECOND, true);
        sim.run(Duration.ofSeconds(3));
        sim.answers(FIRST, false);
        sim.until(() -> primary().isEmpty(), LIMIT);
    }

    private Duration awaitSuccessor() {
        return sim.until(() -> primary().equals(Optional.of(SECOND)), LIMIT);
    }

    private LeaseState lease(NodeId node) {
        return sim.node(node).state().datapath().lease();
    }

    private void setLease(int seconds) {
        sim.log.operator(new Command.UpdatePool("app", PoolFields.LEASE.to(Duration.ofSeconds(seconds))));
    }

    /** Adds the single-primary pool {@code other}, with one healthy member and no listener. */
    private void addOtherPool() {
        sim.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "other", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)
                        .withForwarding(Forwarding.SOURCE_NAT)
                        .withSinglePrimary(true)));
        sim.log.operator(new Command.CreateMember(
                "other", "p2", new Member(0, 0, 0, "db", MemberKey.parse("10.20.0.3:9091"), 1, AdminState.ENABLED)));
        sim.answers(SECOND + 1, true);
        sim.until(
                () -> sim.log
                        .state()
                        .generation(APP + 1)
                        .flatMap(PoolGeneration::primary)
                        .isPresent(),
                LIMIT);
        sim.run(Duration.ofSeconds(1));
    }

    private void stallPrimary() {
        convert();
        sim.forget();
        List.of(N1, N2, N3).forEach(node -> sim.node(node).stalled.add(FIRST));
        sim.run(Duration.ofSeconds(15));
        assertEquals(Optional.of(FIRST), primary());
    }

    private ServiceHealth service() {
        return cluster.service(N1, OF_N1);
    }

    @Test
    void aLeaseExistsOnlyWithASinglePrimaryPool() {
        assertEquals(List.of(), sim.node(N2).wanted(NodeEffect.WriteLease.class));
        convert();
        assertEquals(3, lease(N2).granted().grants().size(), "one grant per listener");
        assertEquals(ServiceHealth.State.SERVING, service().state());
        assertEquals(List.of("primary: app1"), service().notes());
        assertTrue(sim.node(N2).state().schedule().idle(), "renewals leave a node idle");

        sim.log.operator(new Command.UpdatePool("app", PoolFields.SINGLE_PRIMARY.to(false)));
        sim.run(Duration.ofSeconds(2));
        sim.forget();
        sim.run(Duration.ofSeconds(5));
        assertEquals(List.of(), sim.node(N2).wanted(NodeEffect.WriteLease.class));
        assertEquals(List.of(), sim.node(N2).logged("no lease"));
    }

    @Test
    void theSuccessorWaitsOnlyForVerificationWhileAllNodesRespond() {
        convert();
        awaitFence();
        Duration took = awaitSuccessor();
        assertTrue(took.toMillis() < 500, took::toString);
    }

    @Test
    void theSuccessorWaitsForTheLeaseOfASilentNodeAlsoUnderANewLeader() {
        convert();
        cluster.kill(N3);
        awaitFence();
        MonotonicTime fenced = sim.now();
        sim.run(Duration.ofSeconds(1));
        sim.log.elect(N2);
        awaitSuccessor();
        long millis = sim.now().since(fenced).minus(PoolTimeout.LEASE_DEFAULT).toMillis() - 1_500;
        assertTrue(millis >= 0 && millis < 300, () -> millis + " ms after the wait");
    }

    @Test
    void noWaitFencesANodeThatHasMissedTheConversion() {
        cluster.isolate(N3);
        convert();
        awaitFence();
        sim.run(Duration.ofSeconds(20));
        assertEquals(Optional.empty(), primary());
        assertEquals(1, sim.node(N1).logged("the next primary waits for n3").size());

        cluster.healNetwork();
        sim.log.reconnect(N3);
        awaitSuccessor();
    }

    @Test
    void aSecondClaimantDegradesTheServiceAndGetsNothing() {
        convert();
        sim.answers(SECOND, true);
        sim.run(Duration.ofSeconds(5));
        assertEquals(Optional.of(FIRST), primary());
        assertEquals(ServiceHealth.State.DEGRADED, service().state());
        assertTrue(sim.node(N1).report().condition(FindingCode.SECOND_PRIMARY).isPresent());

        sim.log.operator(new Command.UpdatePool("app", PoolFields.HEALTHY_STANDBYS.to(true)));
        sim.run(Duration.ofSeconds(1));
        assertEquals(ServiceHealth.State.SERVING, service().state());
        assertEquals(Optional.empty(), sim.node(N1).report().condition(FindingCode.SECOND_PRIMARY));
    }

    @Test
    void theLeaseSurvivesAnElectionButNotTheLossOfTheQuorum() {
        convert();
        sim.log.loseLeader();
        sim.run(Duration.ofMillis(1800));
        sim.log.elect(N1);
        sim.run(Duration.ofSeconds(3));
        assertEquals(List.of(), sim.node(N3).logged("no lease"));

        sim.log.loseLeader();
        sim.run(Duration.ofMillis(3500));
        assertEquals(ServiceHealth.State.DOWN, service().state());
        assertEquals(
                List.of("no lease on nodes n1, n2, n3: a single-primary pool needs a quorum"),
                service().reasons());
        assertEquals(Set.of(APP), lease(N3).lapsed());

        sim.log.elect(N2);
        sim.run(Duration.ofSeconds(2));
        assertEquals(ServiceHealth.State.SERVING, service().state());
        assertEquals(Set.of(), lease(N3).lapsed());
        assertEquals(N3, cluster.owner(OF_N3).node());
    }

    @Test
    void aVipLeavesADeadControllerBeforeItsLeaseEnds() {
        convert();
        sim.node(N3).frozen = true;
        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);
        assertFalse(sim.now().reached(lease(N3).validFrom().orElseThrow().plus(PoolTimeout.LEASE_DEFAULT)));
    }

    @Test
    void verifiedFlowsDoNotConfirmAFenceWhileTheGateHasTheOldGrant() {
        convert();
        sim.node(N3).muted.add(NodeEffect.WriteLease.class);
        awaitFence();
        assertTrue(awaitSuccessor().toMillis() >= 4_500);
    }

    @Test
    void leaseHoldsWhileTheSwitchDoesNotRespond() {
        convert();
        NodeDriver node = sim.node(N3);
        node.muted.add(NodeEffect.ReadSwitch.class);
        node.deliver(new NodeEvent.SwitchFailed("no response"));

        sim.run(Duration.ofSeconds(10));
        assertTrue(node.state().datapath().snapshot().isEmpty());
        assertEquals(List.of(), node.logged("no lease"));
    }

    @Test
    void nodeWithoutTheGateReportsThatOnlyAfterTheTimeToCreateIt() {
        NodeDriver node = sim.node(N3);
        SwitchPort gate = Objects.requireNonNull(node.ovs.ports.remove(LeaseUpdate.SWITCH_PORT));
        sim.run(Duration.ofSeconds(3));
        convert();
        sim.run(Duration.ofSeconds(3));
        assertEquals(List.of(), node.logged("no lease"));

        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);
        assertEquals(Set.of(APP), lease(N3).lapsed());
        node.ovs.ports.put(gate.name(), gate);
        sim.until(() -> service().state() == ServiceHealth.State.SERVING, LIMIT);
    }

    private boolean isGated(NodeId node) {
        return sim.node(node)
                .state()
                .datapath()
                .serving()
                .find(APP)
                .orElseThrow()
                .singlePrimary();
    }

    private boolean isUnleased() {
        return sim.log
                .state()
                .generation(APP)
                .flatMap(PoolGeneration::primacy)
                .orElseThrow()
                .unleased();
    }

    @Test
    void nodeInstallsAConversionOnlyAfterItsGrant() {
        NodeDriver node = sim.node(N3);
        SwitchPort gate = Objects.requireNonNull(node.ovs.ports.remove(LeaseUpdate.SWITCH_PORT));
        sim.run(Duration.ofSeconds(3));
        convert();
        assertEquals(List.of(true, false), List.of(isGated(N2), isGated(N3)));
        assertTrue(isUnleased());
        assertEquals(ServiceHealth.State.SERVING, service().state());

        node.ovs.ports.put(gate.name(), gate);
        sim.until(() -> isGated(N3), Duration.ofMillis(500));
        assertTrue(lease(N3).isGranted(sim.log.state().generation(APP).orElseThrow()));
        sim.until(() -> !isUnleased(), LIMIT);
    }

    @Test
    void nodeThatGetsNoGrantInstallsTheConversionWhenItsLeaseLapses() {
        sim.node(N3).ovs.ports.remove(LeaseUpdate.SWITCH_PORT);
        sim.run(Duration.ofSeconds(3));
        convert();

        sim.until(() -> isGated(N3), LIMIT);
        assertEquals(Set.of(APP), lease(N3).lapsed());
    }

    @Test
    void eachPoolKeepsItsLeaseForItsOwnLength() {
        convert();
        setLease(10);
        addOtherPool();

        sim.log.loseLeader();
        sim.run(Duration.ofSeconds(8));
        assertEquals(Set.of(APP + 1), lease(N2).lapsed());
        assertEquals(ServiceHealth.State.SERVING, service().state());

        sim.run(Duration.ofMillis(2_500));
        assertEquals(ServiceHealth.State.DOWN, service().state());
    }

    @Test
    void successorWaitsForTheLongerLeaseOfANodeThatMissedItsReduction() {
        convert();
        setLease(13);
        sim.run(Duration.ofSeconds(2));
        cluster.kill(N3);
        MonotonicTime end = sim.now().plus(Duration.ofSeconds(13));
        setLease(2);
        awaitFence();
        sim.log.elect(N2);

        sim.until(() -> primary().isPresent(), LIMIT.multipliedBy(2));
        assertTrue(sim.now().reached(end));
        assertEquals(List.of(), sim.log.state().formerLeases());
    }

    @Test
    void listenerThatChangesItsPoolWaitsForTheFormerLeasesAndCutsNoPrimary() {
        convert();
        addOtherPool();
        long generation = sim.log.state().generationNumber(APP + 1);
        sim.node(N3).frozen = true;

        sim.log.operator(new Command.DeleteListener(OwnedVipCluster.listener(OF_N1)));
        sim.log.operator(
                new Command.CreateListener("other", TestObjects.listener(0, "moved", OF_N1, Protocol.TCP, 80, 0)));
        sim.run(Duration.ofMillis(4_400));
        assertEquals(2, lease(N2).granted().grants().size());
        assertEquals(ServiceHealth.State.DOWN, service().state());

        sim.until(() -> lease(N2).granted().grants().size() == 3, Duration.ofSeconds(1));
        assertEquals(generation, sim.log.state().generationNumber(APP + 1));
    }

    @Test
    void primaryWhoseCheckTimesOutStaysUntilASuccessorIsHealthy() {
        stallPrimary();
        assertEquals(ServiceHealth.State.DEGRADED, service().state());
        assertEquals(Map.of(), sim.log.state().outOfService());

        cluster.kill(N1);
        sim.log.elect(N2);
        sim.run(Duration.ofSeconds(10));
        assertEquals(Optional.of(FIRST), primary());

        sim.answers(SECOND, true);
        sim.until(() -> primary().isEmpty(), LIMIT);
        awaitSuccessor();
    }

    @Test
    void stalledPrimaryRecoversWithoutAGeneration() {
        stallPrimary();
        long generation = sim.log.state().generationNumber(APP);

        List.of(N1, N2, N3).forEach(node -> sim.node(node).stalled.clear());
        sim.until(() -> service().state() == ServiceHealth.State.SERVING, LIMIT);
        assertEquals(generation, sim.log.state().generationNumber(APP));
    }

    @Test
    void stalledPrimaryIsFencedOnceAMajorityGetsAWrongResponse() {
        stallPrimary();
        sim.answers(FIRST, false);

        sim.node(N2).stalled.clear();
        sim.run(Duration.ofSeconds(3));
        assertEquals(Optional.of(FIRST), primary());

        sim.node(N3).stalled.clear();
        sim.until(() -> primary().isEmpty(), ClusterFixture.MONITOR.interval().plusMillis(200));
    }

    @Test
    void aVipLeavesANodeThatCannotRenew() {
        convert();
        sim.node(N3).muted.add(NodeEffect.ConfirmLease.class);
        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);
        assertEquals(1, sim.node(N3).logged("no lease").size());
    }

    @Test
    void failedReadBarrierGrantsNothing() {
        convert();
        NodeDriver node = sim.node(N3);
        node.muted.add(NodeEffect.ConfirmLease.class);
        sim.forget();
        sim.until(() -> !node.wanted(NodeEffect.ConfirmLease.class).isEmpty(), LIMIT);
        long number = node.wanted(NodeEffect.ConfirmLease.class).getLast().number();
        sim.forget();

        node.deliver(new NodeEvent.LeaseConfirmed(number, false));
        sim.run(Duration.ofSeconds(1));

        List<Long> written = node.wanted(NodeEffect.WriteLease.class).stream()
                .map(NodeEffect.WriteLease::number)
                .toList();
        assertEquals(List.of(number + 1), written, "only the clock of the next attempt");
    }
}
