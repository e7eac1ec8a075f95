package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N3;
import static io.quorumlb.node.core.report.state.TableStatus.COMPLETE;
import static io.quorumlb.node.core.report.state.TableStatus.FILLING;
import static io.quorumlb.node.core.report.state.TableStatus.INCOMPLETE;
import static io.quorumlb.node.core.report.state.TableStatus.UNCONFIRMED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.query.RemainingNodes;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.SwitchDatabase;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that has missed copies of connections. Pool web uses source NAT, so connections are always tracked. */
@Tag("slow")
class TableCompletenessTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofSeconds(15);
    private static final SimCluster TRACKING = tracking();

    private final OwnedVipCluster cluster = new OwnedVipCluster(TRACKING.copy());
    private final SimCluster sim = cluster.sim;

    private static SimCluster tracking() {
        SimCluster sim = replicated(new OwnedVipCluster().sim);
        sim.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.run(SECOND);
        sim.forget();
        return sim;
    }

    private static SimCluster replicated(SimCluster sim) {
        sim.run(SECOND);
        sim.forget();
        return sim;
    }

    @Test
    void restartedSwitchDropsUnknownConnectionsFromItsFirstFlowsAndGetsRoutesAfterTheTransfer() {
        n3().muted.add(NodeEffect.PullTable.class);
        restartSwitch(n3());
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);

        assertTrue(n3().state().datapath().verified().isPresent(), "the transfer starts after the flows");
        assertTrue(n3().wanted(NodeEffect.ChangeSwitch.class).stream()
                .map(change -> change.delta().add())
                .filter(flows -> has(flows, Cookie.Kind.MARKER))
                .allMatch(flows -> has(flows, Cookie.Kind.FILLING)));
        sim.run(SECOND);
        assertEquals(FILLING, status(N3));
        assertTrue(dropsUnknown(N3));
        assertFalse(exports(N3));

        finishTransfer(N3);
        sim.until(() -> exports(N3), LIMIT);
        assertEquals(COMPLETE, status(N3));
        assertFalse(dropsUnknown(N3));
        assertEquals(1, pulls(N3).size());
    }

    @Test
    void incompleteTableIsAWarningOnlyOnceAPoolHasServed() {
        SimCluster fresh = SimCluster.started();
        fresh.nodes().forEach(node -> node.answering.clear());
        ClusterFixture.configure(fresh.log);
        fresh.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        fresh.log.elect(N1);
        fresh.until(() -> !incompleteLevels(fresh).isEmpty(), LIMIT);
        assertEquals(List.of(NodeEffect.Severity.INFO), incompleteLevels(fresh));

        sim.nodes().forEach(node -> restartSwitch(node));
        sim.until(() -> !incompleteLevels(sim).isEmpty(), LIMIT);
        assertEquals(List.of(NodeEffect.Severity.WARNING), incompleteLevels(sim));
    }

    private static List<NodeEffect.Severity> incompleteLevels(SimCluster sim) {
        return sim.nodes().stream()
                .flatMap(node -> node.wanted(NodeEffect.LogEvent.class).stream())
                .filter(event -> event.message().contains("has an incomplete connection table"))
                .map(NodeEffect.LogEvent::severity)
                .distinct()
                .toList();
    }

    @Test
    void deletionOfAllFlowsIsReportedAsOneRepair() {
        n3().ovs.flows.clear();
        n3().deliver(new NodeEvent.FlowsModified());
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);
        sim.run(SECOND);

        assertEquals(COMPLETE, status(N3));
        assertEquals(1, n3().logged("another program changed quorumlb flows").size());
    }

    @Test
    void lastForwarderWaitsForTheTableOfANodeInMaintenance() {
        restartSwitchOfLastForwarder();
        sim.run(Duration.ofSeconds(8));
        assertEquals(FILLING, status(N3));
        assertTrue(dropsUnknown(N3));

        finishTransfer(N3);
        sim.run(Duration.ofMillis(300));

        assertForwardsAlone(COMPLETE);
    }

    @Test
    void lastForwarderWaitsForTheTableOfANodeThatIsOutOfService() {
        takeOutOfService(N1, N2);

        assertLastForwarderWaitsFor(N1, N2);
    }

    @Test
    void tableThatWasRefilledOutOfServiceIsUsable() {
        takeOutOfService(N1, N2);
        restartSwitch(sim.node(N1));
        sim.node(N2).muted.add(NodeEffect.PullTable.class);
        restartSwitch(sim.node(N2));
        sim.run(Duration.ofSeconds(2));

        assertLastForwarderWaitsFor(N1);
    }

    @Test
    void nodeOutOfServiceRefillsItsTableWhenItsLinkReturns() {
        takeOutOfService(N3);
        linkState("x-p2", "down");
        sim.run(SECOND);
        assertEquals(FILLING, status(N3));

        linkState("x-p2", "up");

        sim.until(() -> status(N3) == UNCONFIRMED, LIMIT);
    }

    /** A planned stop leaves service, and the test never ends the process. */
    private void takeOutOfService(NodeId... nodes) {
        for (NodeId node : nodes) {
            sim.node(node).deliver(new NodeEvent.StopRequested());
            sim.until(() -> !sim.log.state().inService(node), LIMIT);
            sim.run(Duration.ofSeconds(3));
        }
    }

    private void assertLastForwarderWaitsFor(NodeId... usable) {
        sim.forget();
        n3().muted.add(NodeEffect.PullTable.class);
        restartSwitch(n3());
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);
        assertTrue(dropsUnknown(N3));
        assertTrue(List.of(usable).contains(pulls(N3).getLast().peer()));

        n3().deliver(new NodeEvent.TableTransferred(pulls(N3).getLast().number(), 10, false));
        sim.until(() -> exports(N3) && !dropsUnknown(N3), SECOND);
    }

    @Test
    void lastForwarderWaitsOnlyTenSeconds() {
        restartSwitchOfLastForwarder();

        sim.run(Duration.ofMillis(10_500));

        assertForwardsAlone(INCOMPLETE);
    }

    @Test
    void lastForwarderTriesEachPeerOnce() {
        restartSwitchOfLastForwarder();
        NodeEffect.PullTable first = pulls(N3).getLast();

        n3().deliver(new NodeEvent.TableTransferFailed(first.number(), "connection refused"));
        sim.until(() -> !pulls(N3).getLast().peer().equals(first.peer()), Duration.ofSeconds(3));
        assertEquals(FILLING, status(N3));

        n3().deliver(new NodeEvent.TableTransferFailed(pulls(N3).getLast().number(), "connection refused"));
        sim.run(Duration.ofMillis(300));

        assertForwardsAlone(INCOMPLETE);
    }

    private void restartSwitchOfLastForwarder() {
        for (NodeId node : List.of(N1, N2)) {
            sim.log.operator(new Command.SetMaintenance(node, Command.Service.OUT, "", "", new TreeSet<>(), 0));
        }
        sim.run(Duration.ofSeconds(5));
        n3().muted.add(NodeEffect.PullTable.class);
        restartSwitch(n3());
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);
    }

    private void assertForwardsAlone(TableStatus expected) {
        assertEquals(expected, status(N3));
        assertFalse(dropsUnknown(N3));
        assertTrue(exports(N3));
        assertEquals(N3, cluster.owner(OF_N3).node());
        assertEquals(Set.of(N3), Set.copyOf(sim.log.state().movedGateways().values()));
    }

    @Test
    void shortTransferMovesNoVipAndNoGateway() {
        n3().muted.add(NodeEffect.PullTable.class);
        restartSwitch(n3());
        sim.run(Duration.ofSeconds(2));
        finishTransfer(N3);
        sim.run(Duration.ofSeconds(4));

        assertEquals(N3, cluster.owner(OF_N3).node());
        assertEquals(Map.of(), sim.log.state().movedGateways());
    }

    @Test
    void longTransferMovesVipsAndGatewaysWhichReturnOnlyAfterIt() {
        n3().muted.add(NodeEffect.PullTable.class);
        restartSwitch(n3());
        sim.run(Duration.ofSeconds(4));
        assertNotEquals(N3, cluster.owner(OF_N3).node());

        sim.run(Duration.ofSeconds(12));
        assertEquals(2, sim.log.state().movedGateways().size());
        assertFalse(n3().report().announces(OF_N3), "it qualifies as no VIP's owner");

        finishTransfer(N3);
        sim.until(() -> sim.log.state().movedGateways().isEmpty(), LIMIT);
    }

    @Test
    void withoutTrackedConnectionsARestartedSwitchIsCompleteAtOnce() {
        SimCluster plain = replicated(SimCluster.converged());
        NodeDriver node = plain.node(N3);

        restartSwitch(node);
        plain.run(SECOND);

        assertEquals(COMPLETE, node.report().datapath().table().status());
        assertTrue(node.report().announced());
        assertEquals(List.of(), node.wanted(NodeEffect.PullTable.class));
        assertEquals(List.of(), node.logged("connection table"));
        assertTrue(node.wanted(NodeEffect.ChangeSwitch.class).stream()
                .noneMatch(change -> has(change.delta().add(), Cookie.Kind.FILLING)));
    }

    @Test
    void handoverSharedMemberPortAndAffinityEachMakeTheTableMatter() {
        SimCluster plain = replicated(SimCluster.converged());
        Listener second = TestObjects.listener(0, "second", IpAddress.parse("10.99.0.11"), Protocol.TCP, 80, 0);
        for (Command change : List.of(
                Command.setMemberAdmin("web", "be1", AdminState.DRAINED),
                new Command.CreateListener("web", second),
                new Command.UpdatePool("web", PoolFields.AFFINITY_TIMEOUT.to(Optional.of(Duration.ofMinutes(5)))))) {
            SimCluster changed = plain.copy();
            changed.log.operator(change);
            changed.run(SECOND);
            changed.node(N3).muted.add(NodeEffect.PullTable.class);

            restartSwitch(changed.node(N3));
            changed.run(SECOND);

            assertEquals(FILLING, changed.node(N3).report().datapath().table().status(), change::toString);
        }
    }

    @Test
    void nodeThatMissedAChangeFetchesTheTableOnce() {
        SimCluster plain = replicated(SimCluster.converged());
        plain.node(N3).ovs.refuses = true;
        plain.admin("be1", AdminState.DRAINED);
        plain.until(() -> plain.log.state().handovers().unconfirmed().containsKey(N3), LIMIT);
        plain.run(Duration.ofMillis(100));
        assertEquals(UNCONFIRMED, plain.node(N3).report().datapath().table().status());

        plain.node(N3).ovs.refuses = false;
        plain.run(Duration.ofSeconds(4));

        assertEquals(COMPLETE, plain.node(N3).report().datapath().table().status());
        assertEquals(1, plain.node(N3).wanted(NodeEffect.PullTable.class).size());
    }

    @Test
    void controllerRestartWritesNoFlowAndKeepsItsRoutes() {
        sim.restartControllers(N3);
        sim.run(Duration.ofSeconds(4));

        assertEquals(COMPLETE, status(N3));
        assertUndisturbed(N3);
        assertEquals(List.of(), pulls(N3));
    }

    @Test
    void controllerThatStartsAfterItsNodeFailedAnnouncesOnlyAfterTheTransfer() {
        cluster.kill(N3);
        sim.run(Duration.ofSeconds(12));
        cluster.healNetwork();
        sim.restartControllers(N3);
        n3().muted.add(NodeEffect.PullTable.class);
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);

        assertEquals(FILLING, status(N3));
        assertEquals(List.of(), n3().wanted(NodeEffect.Announce.class));
    }

    @Test
    void steadyChangesDelayNeitherTheTransferNorTheRoutes() {
        IpAddress previous = IpAddress.parse("10.99.1.200");
        cluster.addListener(previous);
        restartSwitch(n3());
        for (int host = 1; host <= 100; host++) {
            IpAddress vip = IpAddress.parse("10.99.1." + host);
            sim.log.operator(new Command.DeleteListener(OwnedVipCluster.listener(previous)));
            cluster.addListener(vip);
            previous = vip;
            sim.tick(Duration.ofMillis(100));
        }
        assertEquals(COMPLETE, status(N3));
        assertTrue(exports(N3));
    }

    @Test
    void rebootedNodeDelaysTheTransferWhileAPoolHasNoFlowsAndRepeatsItAfterwards() {
        // A long check interval keeps the node in service. A return to service would repeat the transfer anyway.
        var monitor = TestObjects.monitor(TestObjects.http("/health"), LIMIT.multipliedBy(2), SECOND, 2, 3);
        sim.log.operator(new Command.UpdatePool("app", PoolFields.MONITOR.to(monitor)));
        sim.log.operator(new Command.UpdatePool("web", PoolFields.MONITOR.to(monitor)));
        sim.run(SECOND);
        n3().ovs.flows.clear();
        sim.restartControllers(N3);
        var neighbours = n3().network.neighbours();
        neighbours.keySet().forEach(link -> n3().neighbours(link, Map::clear));
        sim.run(Duration.ofSeconds(3));
        assertFalse(has(n3().ovs.flows.values(), Cookie.Kind.MARKER));
        assertEquals(List.of(), pulls(N3));

        // A pool that stays unserved does not block the transfer.
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);
        sim.until(() -> status(N3) == COMPLETE, LIMIT);
        assertEquals(1, pulls(N3).size());

        // Only another transfer gives its connections their reply entries.
        neighbours.forEach((link, macs) -> n3().neighbours(link, known -> known.putAll(macs)));
        sim.until(() -> pulls(N3).size() == 2, LIMIT);
        assertTrue(has(n3().ovs.flows.values(), Cookie.Kind.MARKER));
        assertFalse(dropsUnknown(N3));
        sim.until(() -> status(N3) == COMPLETE, LIMIT);
    }

    @Test
    void sourceNatPoolThatGetsItsFlowsLateNeedsNoSecondTransfer() {
        sim.log.operator(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        n3().ovs.flows.clear();
        sim.restartControllers(N3);
        var neighbours = n3().network.neighbours();
        neighbours.keySet().forEach(link -> n3().neighbours(link, Map::clear));
        sim.until(() -> !pulls(N3).isEmpty() && status(N3) == COMPLETE, LIMIT);
        assertFalse(has(n3().ovs.flows.values(), Cookie.Kind.MARKER));

        neighbours.forEach((link, macs) -> n3().neighbours(link, known -> known.putAll(macs)));
        sim.until(() -> has(n3().ovs.flows.values(), Cookie.Kind.MARKER), LIMIT);
        sim.run(SECOND);

        assertEquals(1, pulls(N3).size());
    }

    @Test
    void restartedControllerResumesAnUnfinishedTransfer() {
        n3().muted.add(NodeEffect.PullTable.class);
        restartSwitch(n3());
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);

        sim.restartControllers(N3);
        n3().muted.add(NodeEffect.PullTable.class);
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);

        assertEquals(FILLING, status(N3));
        assertEquals(List.of(), n3().wanted(NodeEffect.ChangeSwitch.class));
        assertEquals(List.of(), n3().wanted(NodeEffect.Announce.class));
    }

    @Test
    void controllerThatRestartsDuringATransferWithoutQuorumStopsDropping() {
        n3().muted.add(NodeEffect.PullTable.class);
        restartSwitch(n3());
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);
        List<Flow> others = n3().ovs.flows.values().stream()
                .filter(flow -> !Cookie.isKind(flow.cookie(), Cookie.Kind.FILLING))
                .toList();

        sim.log.loseLeader();
        sim.restartControllers(N3);
        n3().muted.add(NodeEffect.PullTable.class);
        sim.until(() -> !dropsUnknown(N3), LIMIT);
        assertEquals(others, List.copyOf(n3().ovs.flows.values()));

        sim.log.elect(N1);
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);
        assertEquals(INCOMPLETE, status(N3));
    }

    @Test
    void controllerPauseFetchesTheTableWithoutLeavingTraffic() {
        n3().muted.add(NodeEffect.PullTable.class);
        n3().frozen = true;
        sim.run(Duration.ofSeconds(4));
        n3().frozen = false;
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);
        assertEquals(UNCONFIRMED, status(N3));

        finishTransfer(N3);
        sim.run(SECOND);

        assertEquals(COMPLETE, status(N3));
        assertUndisturbed(N3);
    }

    @Test
    void hostPauseKeepsTheNodeOutOfTrafficUntilTheTransfer() {
        n3().muted.add(NodeEffect.PullTable.class);
        cluster.kill(N3);
        sim.run(Duration.ofSeconds(3));
        sim.forget();
        cluster.healNetwork();
        n3().frozen = false;
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);

        assertEquals(FILLING, status(N3));
        assertFalse(exports(N3));
        assertEquals(List.of(), n3().wanted(NodeEffect.Announce.class));
    }

    @Test
    void hostPauseKeepsANodeWithoutGatewaysOutOfTrafficToo() {
        SimCluster plain = replicated(SimCluster.converged());
        for (Segment segment : plain.log.state().model().segments().values()) {
            Segment.Network network = segment.networks().getFirst();
            var others = new TreeMap<>(network.gateways().headMap(N3));
            plain.log.operator(
                    new Command.SetSegmentGateways(new Segment(0, segment.name(), network.prefix(), others)));
        }
        plain.admin("be1", AdminState.DRAINED);
        plain.run(SECOND);
        var faults = new OwnedVipCluster(plain);
        NodeDriver node = plain.node(N3);
        node.muted.add(NodeEffect.PullTable.class);

        faults.kill(N3);
        plain.run(Duration.ofSeconds(3));
        faults.healNetwork();
        node.frozen = false;
        plain.until(() -> !node.wanted(NodeEffect.PullTable.class).isEmpty(), LIMIT);
        assertEquals(FILLING, node.report().datapath().table().status());

        node.deliver(
                new NodeEvent.TableTransferred(node.state().datapath().table().revision(), 0, true));
        plain.until(() -> plain.log.state().handovers().failedNodes().isEmpty(), LIMIT);
    }

    @Test
    void isolatedNodeKeepsForwardingAndFillsWhenThePartitionHeals() {
        cluster.isolate(N3);
        sim.run(Duration.ofSeconds(5));
        assertEquals(UNCONFIRMED, status(N3));
        assertUndisturbed(N3);

        n3().muted.add(NodeEffect.PullTable.class);
        cluster.healNetwork();
        sim.run(SECOND);
        assertEquals(List.of(), pulls(N3), "its Raft log is still behind");
        sim.log.reconnect(N3);
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);

        assertEquals(FILLING, status(N3));
    }

    @Test
    void returningNodeStaysOutOfTrafficWhileItsRaftLogIsStalled() {
        cluster.isolate(N3);
        n3().deliver(new NodeEvent.LeadershipChanged(new Leadership.Searching(1)));
        sim.run(Duration.ofSeconds(5));

        cluster.healNetwork();
        sim.run(SECOND);
        assertEquals(FILLING, status(N3));
        sim.run(Duration.ofSeconds(10));
        assertEquals(List.of(), pulls(N3));
        assertFalse(exports(N3));

        sim.log.reconnect(N3);
        sim.until(() -> exports(N3), LIMIT);
        assertEquals(COMPLETE, status(N3));
    }

    @Test
    void routesWaitForThePeersWhenBgpReturnsBeforeGossip() {
        goOffline();

        bgpSession(true);
        sim.run(Duration.ofSeconds(2));
        assertEquals(FILLING, status(N3));
        assertFalse(announces(N3));

        cluster.healNetwork();
        sim.log.reconnect(N3);
        sim.until(() -> announces(N3), LIMIT);
        assertEquals(COMPLETE, status(N3));
    }

    @Test
    void nodeThatReturnsAloneAnnouncesItsRoutes() {
        goOffline();

        bgpSession(true);
        sim.until(() -> announces(N3), Duration.ofSeconds(5));
        assertEquals(INCOMPLETE, status(N3));
        assertTrue(StateFindings.of(n3().state(), sim.now()).stream()
                .anyMatch(finding -> finding.code() == FindingCode.CONNECTION_TABLE_INCOMPLETE));
    }

    private void goOffline() {
        cluster.move(OF_N3, N1);
        sim.run(SECOND);
        cluster.isolate(N3);
        bgpSession(false);
        sim.run(Duration.ofSeconds(5));
        sim.forget();
    }

    private boolean announces(NodeId node) {
        return !sim.node(node).wanted(NodeEffect.Announce.class).isEmpty();
    }

    private void bgpSession(boolean established) {
        n3().network = n3().network
                .withRoutes(new RouteExports(
                        new TreeSet<>(),
                        new TreeSet<>(),
                        false,
                        List.of(new BgpSession("router", established, "")),
                        false));
    }

    @Test
    void lastNodeKeepsItsRoutesThroughASwitchRestartAndAPause() {
        cluster.kill(N1);
        cluster.kill(N2);
        sim.log.loseLeader();
        sim.run(Duration.ofSeconds(4));
        restartSwitch(n3());
        sim.run(Duration.ofSeconds(4));
        assertTrue(exports(N3));
        sim.forget();

        n3().frozen = true;
        sim.run(Duration.ofSeconds(2));
        n3().frozen = false;
        sim.run(Duration.ofSeconds(4));

        assertUndisturbed(N3);
    }

    @Test
    void transferDuringALinkFailureDoesNotCloseTheGap() {
        linkState("x-p2", "down");
        sim.run(SECOND);
        assertEquals(FILLING, status(N3));
        sim.forget();

        linkState("x-p2", "up");
        sim.until(() -> status(N3) == COMPLETE, LIMIT);

        assertEquals(1, pulls(N3).size());
    }

    @Test
    void afterAllSwitchesRestartEachNodeForwardsAndMergesTheOthers() {
        sim.nodes().forEach(node -> node.muted.add(NodeEffect.PullTable.class));
        sim.nodes().forEach(TableCompletenessTest::restartSwitch);
        sim.run(SECOND);
        for (NodeId node : ClusterFixture.NODES) {
            assertEquals(INCOMPLETE, status(node));
            assertTrue(exports(node));
            assertFalse(dropsUnknown(node));
        }
        sim.forget();
        sim.node(N1).muted.clear();
        sim.node(N1)
                .deliver(new NodeEvent.TableTransferred(
                        sim.node(N1).state().datapath().table().revision(), 0, false));
        sim.run(SECOND);

        assertEquals(1, pulls(N1).size(), "from the second peer");
        assertEquals(COMPLETE, status(N1));
        assertUndisturbed(N2);
    }

    @Test
    void failingTransferTriesTheOtherPeerAndThenGivesUpTheWait() {
        n3().transfers = pull -> new NodeEvent.TableTransferFailed(pull.number(), "connection refused");
        restartSwitch(n3());
        sim.run(Duration.ofSeconds(2));
        assertEquals(
                Set.of(N1, N2), Set.of(pulls(N3).get(0).peer(), pulls(N3).get(1).peer()));
        assertFalse(exports(N3));

        sim.until(() -> exports(N3), LIMIT);
        assertEquals(INCOMPLETE, status(N3));
        assertEquals(1, n3().logged("forwarding without it").size());

        n3().transfers = pull -> new NodeEvent.TableTransferred(pull.number(), 0, true);
        sim.until(() -> status(N3) == COMPLETE, Duration.ofSeconds(31));
    }

    @Test
    void resultFromBeforeASecondRestartIsIgnored() {
        n3().muted.add(NodeEffect.PullTable.class);
        restartSwitch(n3());
        sim.until(() -> !pulls(N3).isEmpty(), LIMIT);

        restartSwitch(n3());
        finishTransfer(N3);
        sim.run(SECOND);

        assertEquals(FILLING, status(N3));
        assertEquals(2, pulls(N3).size());
    }

    @Test
    void deadNodeGetsNoCopiesAndItsTransferWaitsUntilItDoesAgain() {
        cluster.kill(N3);
        sim.run(Duration.ofSeconds(11));
        assertEquals(1, sim.node(N2).report().datapath().table().receivers().size());
        sim.restartControllers(N2);
        sim.node(N2).pathAnswers = node -> !node.equals(N3);
        sim.run(Duration.ofSeconds(4));
        assertUndisturbed(N2);

        sim.node(N2).ovs.refuses = true;
        cluster.healNetwork();
        n3().frozen = false;
        sim.run(Duration.ofSeconds(2));
        assertEquals(List.of(), pulls(N3));

        sim.node(N2).ovs.refuses = false;
        sim.until(() -> status(N3) == COMPLETE, LIMIT);
        assertEquals(2, sim.node(N2).report().datapath().table().receivers().size());
    }

    @Test
    void statusAndGuardsNameTheFillingNode() {
        n3().muted.add(NodeEffect.PullTable.class);
        restartSwitch(n3());
        sim.run(SECOND);

        String gap = "n3 is filling its connection table (its switch stopped or restarted)";
        assertEquals(
                "NOT CONVERGED 2/3: " + gap,
                ClusterViews.of(sim.node(N1).state(), sim.now()).summary());
        assertEquals(List.of(gap), RemainingNodes.incompleteTables(sim.node(N1).state(), N2, sim.now()));
        assertEquals(List.of(), RemainingNodes.incompleteTables(sim.node(N1).state(), N3, sim.now()));
    }

    private static void restartSwitch(NodeDriver node) {
        node.ovs.flows.clear();
        node.ovs.groups.clear();
        node.ovs.meters.clear();
        node.deliver(new NodeEvent.SwitchLost("connection closed"));
    }

    private void linkState(String port, String state) {
        var bridge =
                new SwitchDatabase.Bridge("br-lb", "netdev", "secure", List.of(), new TreeSet<>(), new TreeMap<>());
        var ports = new TreeMap<>(Map.of(port, new SwitchDatabase.Port("", Optional.of(3), "", state, "")));
        n3().deliver(new NodeEvent.DatabaseRead(
                new SwitchDatabase("3.1.0", Optional.of(bridge), ports, new TreeMap<>())));
    }

    private void finishTransfer(NodeId node) {
        sim.node(node)
                .deliver(new NodeEvent.TableTransferred(pulls(node).getLast().number(), 10, true));
    }

    private void assertUndisturbed(NodeId node) {
        assertEquals(List.of(), sim.node(node).wanted(NodeEffect.ChangeSwitch.class));
        assertEquals(List.of(), sim.node(node).wanted(NodeEffect.Withdraw.class));
    }

    private NodeDriver n3() {
        return sim.node(N3);
    }

    private List<NodeEffect.PullTable> pulls(NodeId node) {
        return sim.node(node).wanted(NodeEffect.PullTable.class);
    }

    private TableStatus status(NodeId node) {
        return sim.node(node).report().datapath().table().status();
    }

    private boolean exports(NodeId node) {
        return sim.node(node).state().announcement().exportsRoutes();
    }

    private boolean dropsUnknown(NodeId node) {
        return has(sim.node(node).ovs.flows.values(), Cookie.Kind.FILLING);
    }

    private static boolean has(Collection<Flow> flows, Cookie.Kind kind) {
        return flows.stream().anyMatch(flow -> Cookie.isKind(flow.cookie(), kind));
    }
}
