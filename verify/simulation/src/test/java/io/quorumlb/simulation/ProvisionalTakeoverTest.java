package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.simulation.SimPingFilter.Policy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes clusters through the loss of their quorum. {@link TakeoverSafetyTest} has the cuts. */
@Tag("simulation")
@Tag("slow")
class ProvisionalTakeoverTest {

    private static TakeoverCluster withoutQuorum(TakeoverCluster site) {
        site.begin("host-lost %s", site.third);
        site.cluster.run(4);
        site.begin("host-lost %s", site.owner);
        site.cluster.run(5);
        return site;
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void survivorServesNewAndOpenConnectionsWithinSixSeconds(boolean witness, boolean survivorLeads) {
        var site = witness ? new TakeoverCluster(1, Trait.WITNESS) : new TakeoverCluster(1);
        site.lead(survivorLeads ? site.survivor : site.owner);
        withoutQuorum(site);

        assertEquals(List.of(), site.failures(70));
        assertEquals(List.of(site.survivor), site.answering());
        assertEquals(Optional.of(site.survivor.id), site.status(site.survivor).provisionalHolder());
        assertEquals(ServiceHealth.State.DEGRADED, state(site.survivor));
    }

    private static ServiceHealth.State state(SimNode observer) {
        return ServiceHealthEvaluator.of(observer.state(), observer.now())
                .getFirst()
                .state();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void holderBecomesTheOwnerWhenTheQuorumReturns(boolean ownerReturns) {
        var site = new TakeoverCluster(2);
        RunningStep third = site.begin("host-lost %s", site.third);
        RunningStep owner = site.begin("host-lost %s", site.owner);
        site.cluster.run(6);
        site.clients.open(4);

        (ownerReturns ? owner : third).end();

        assertEquals(List.of(), site.failures(40));
        assertEquals(
                site.survivor.id,
                site.cluster
                        .latest()
                        .ownership()
                        .owner(site.vip())
                        .orElseThrow()
                        .node());
        assertEquals(Set.of(), site.survivor.state().takeover().held());
    }

    @ParameterizedTest
    @ValueSource(strings = {"%1$s", "%2$s", "all"})
    void failoverDoesNotWaitForASlowQuorum(String slow) {
        var site = new TakeoverCluster(13);
        site.begin("disk-slow " + slow, site.survivor, site.third);
        site.cluster.run(15);

        site.begin("host-lost %s", site.owner);
        site.cluster.run(5);

        assertEquals(List.of(), site.failures(90));
        assertEquals(Optional.empty(), site.status(site.survivor).provisionalHolder());
    }

    @Test
    void memberThatRepliesForOneVipDoesNotKeepTheOtherFromBeingTaken() {
        var site = new TakeoverCluster(1, Trait.DIRECT, Trait.SECOND_VIP);
        var vips = site.cluster.latest().vipOwners().keySet();
        IpAddress other =
                vips.stream().filter(vip -> !vip.equals(site.vip())).findFirst().orElseThrow();
        site.world.lan.routedToMember.add(site.vip());
        SimNode otherOwner = site.world.node(
                site.cluster.latest().ownership().owner(other).orElseThrow().node());
        SimNode last = otherOwner == site.survivor ? site.third : site.survivor;

        site.world.nodes().stream().filter(node -> node != last).forEach(node -> site.begin("host-lost %s", node));
        site.cluster.run(6);

        assertEquals(List.of(last), site.world.lan.answering(other));
    }

    @Test
    void ownerThatResumesGetsItsClientsBack() {
        var site = new TakeoverCluster(3);
        site.begin("host-lost %s", site.third);
        site.cluster.run(4);
        RunningStep pause = site.begin("host-frozen %s", site.owner);
        site.cluster.run(6);
        site.clients.open(4);

        pause.end();

        assertEquals(List.of(), site.failures(20));
        assertEquals(1, site.answering().size());
        assertEquals(
                site.answering(),
                site.world.lan.clientsSendTo(site.vip()).stream().toList());
    }

    @Test
    void oneOfTwoSurvivorsHoldsAndTheOwnerAnnouncesAgainWithoutALeader() {
        var site = new TakeoverCluster(WorldSettings.of(4, 5, List.of(Trait.DEFAULT_GUARDS)));
        List<SimNode> others =
                site.world.nodes().stream().filter(node -> node != site.owner).toList();
        others.subList(2, 4).forEach(node -> site.begin("host-lost %s", node));
        site.cluster.run(3);
        // Three nodes run in the end, but no two of them exchange Raft messages.
        site.begin("raft-cut all and all");
        RunningStep cut = site.begin("partition %s and all", site.owner);
        RunningStep link = site.begin("vlan-lost %s", site.owner);
        site.cluster.run(8);
        assertEquals(List.of(others.getFirst()), site.answering());

        cut.end();
        link.end();
        site.cluster.run(3);

        assertEquals(List.of(site.owner), site.answering());
        assertEquals(Optional.of(site.owner), site.world.lan.clientsSendTo(site.vip()));
    }

    @Test
    void holderResumesAfterAPauseAndAfterARestartOfItsController() {
        TakeoverCluster site = withoutQuorum(new TakeoverCluster(5));

        site.begin("controller-frozen %s for 2", site.survivor);
        site.cluster.run(8);
        assertEquals(List.of(site.survivor), site.answering());

        List<Flow> flows = site.survivor.ovs.flows();
        // The takeover outlasts the age limit of the last contact with a leader.
        site.survivor.stepWallClock(Duration.ofHours(1));
        site.cluster.run(61);
        site.begin("controller-dead %s for 1", site.survivor);
        assertEquals(List.of(), site.failures(8));
        assertEquals(List.of(site.survivor), site.answering());
        assertEquals(flows, site.survivor.ovs.flows());
    }

    @Test
    void singlePrimaryPoolStillNeedsTheQuorum() {
        var site = new TakeoverCluster(6);
        site.cluster.convertToSinglePrimary();
        site.cluster.run(5);

        assertEquals(List.of(), withoutQuorum(site).answering());
        assertEquals(0, site.takeovers());
    }

    @Test
    void settingTurnsItOffUntilAnOperatorDecides() {
        var site = new TakeoverCluster(7);
        site.cluster.commit(new Command.SetProvisionalTakeover(false));

        assertNeedsCommand(withoutQuorum(site), site.survivor, "turned off");
    }

    @Test
    void routerThatRoutesNothingBackPreventsItAndTheStatusSaysSoBeforehand() {
        var site = new TakeoverCluster(8);
        site.world.lan.pings.policy = Policy.DROP;
        site.cluster.run(45);
        assertTrue(site.survivor.state().takeover().obstacle().contains("through the router"));

        assertNeedsCommand(withoutQuorum(site), site.survivor, "through the router");
    }

    private static void assertNeedsCommand(TakeoverCluster site, SimNode node, String cause) {
        assertEquals(List.of(), site.answering());
        String reason = site.status(node).reason();
        assertTrue(reason.contains(cause) && reason.contains("lbctl node serve-alone " + node.id), reason);

        node.deliver(node.life(), new NodeEvent.ServeAloneRequested());
        site.cluster.run(8);

        assertEquals(List.of(), site.failures(5));
    }

    private static TakeoverCluster ownerRebootsAlone(long seed, int downSeconds) {
        var site = new TakeoverCluster(seed);
        site.begin("host-lost %s", site.third);
        site.begin("host-lost %s", site.survivor);
        site.cluster.run(10);
        site.begin("host-lost %s for " + downSeconds, site.owner);
        site.clients.abandon();
        site.cluster.run(downSeconds);
        return site;
    }

    @Test
    void nodeThatBootsAloneServesItsRecentStateUntilAPeerReturns() {
        TakeoverCluster site = ownerRebootsAlone(9, 60);
        site.cluster.run(28);
        assertEquals(List.of(), site.answering());

        site.cluster.run(10);
        assertEquals(List.of(site.owner), site.answering());
        assertEquals(ServiceHealth.State.DEGRADED, state(site.owner));
        site.clients.open(4);
        site.survivor.powerOn();

        assertEquals(List.of(), site.failures(40));
        assertTrue(site.world.lan.switchAnswers(site.owner, site.world.topology.uplink(), site.vip()));
    }

    @Test
    void nodeThatBootsAloneServesAlthoughAMemberHasNotComeBack() {
        TakeoverCluster site = ownerRebootsAlone(10, 1);
        site.begin("blind-to %s be1", site.owner);
        site.begin("host-lost %s for 1", site.owner);

        site.cluster.run(40);

        assertEquals(List.of(site.owner), site.answering());
    }

    @ParameterizedTest
    @CsvSource({"router-lost, no response from a router", "blind, reaches no member"})
    void nodeThatBootsAloneAndServesNothingNamesTheCause(String fault, String cause) {
        TakeoverCluster site = ownerRebootsAlone(12, 1);
        site.begin(fault + " %s", site.owner);
        site.cluster.run(45);

        NodeState state = site.owner.state();
        String summary = LastCommit.summary(state, ClusterViews.of(state, site.owner.now()), site.owner.now(), 0);
        assertTrue(summary.contains(cause), summary);
        assertFalse(state.ready());
    }

    @Test
    void nodeThatBootsAloneWithAnOldStateWaitsForTheCommand() {
        TakeoverCluster site = ownerRebootsAlone(11, 16 * 60);
        site.cluster.run(60);

        assertNeedsCommand(site, site.owner, "does not know that its state is recent");
    }

    @Test
    void nodeThatBootsAloneServesAlthoughTheRouterKnowsItsGatewayAtADeadPeer() {
        var site = new TakeoverCluster(14);
        RunningStep lost = site.begin("host-lost %s", site.survivor);
        site.cluster.run(10);

        returnsAloneAfterAPowerCut(site, lost);

        assertEquals(List.of(site.survivor), site.answering());
        assertEquals(List.of(), site.failures(5));
    }

    /** Ends the survivor's absence after the other nodes have lost their power. */
    private static void returnsAloneAfterAPowerCut(TakeoverCluster site, RunningStep absence) {
        site.begin("host-lost %s", site.owner);
        site.begin("host-lost %s", site.third);
        site.clients.abandon();
        site.cluster.run(2);
        absence.end();
        site.cluster.run(42);
    }

    @Test
    void nodeThatHasLeftAWorkingQuorumWaitsForTheCommand() {
        var site = new TakeoverCluster(15);
        RunningStep shutdown = site.begin("shutdown %s", site.survivor);
        site.cluster.run(25);

        returnsAloneAfterAPowerCut(site, shutdown);

        assertNeedsCommand(site, site.survivor, "does not know that its state is recent");
    }

    @ParameterizedTest
    @ValueSource(strings = {"partition %s and all", "raft-cut %s and all"})
    void nodeThatWasCutOffFromAWorkingQuorumWaitsForTheCommand(String fault) {
        var site = new TakeoverCluster(16);
        site.begin(fault, site.survivor);
        site.cluster.run(10);

        returnsAloneAfterAPowerCut(site, site.begin("host-lost %s", site.survivor));

        assertNeedsCommand(site, site.survivor, "does not know that its state is recent");
    }

    @Test
    void nodeThatHasShutDownTogetherWithItsPeersServesAlone() {
        var site = new TakeoverCluster(17);
        site.begin("shutdown %s", site.owner);
        site.begin("shutdown %s", site.third);
        RunningStep shutdown = site.begin("shutdown %s", site.survivor);
        site.clients.abandon();
        site.cluster.run(25);

        shutdown.end();
        site.cluster.run(42);

        assertEquals(List.of(site.survivor), site.answering());
    }

    @Test
    void nodeWithBgpAnnouncesItsRoutesOnlyAfterTheCommand() {
        var cluster = new ScriptedCluster();
        SimNode node = cluster.world.nodes().getFirst();
        cluster.world.nodes().forEach(SimNode::powerOff);
        cluster.run(10);
        node.powerOn();
        cluster.run(60);
        assertFalse(node.announced());

        node.deliver(node.life(), new NodeEvent.ServeAloneRequested());
        cluster.run(10);

        assertEquals(List.of(), new SteadyClients(cluster.world).round());
    }
}
