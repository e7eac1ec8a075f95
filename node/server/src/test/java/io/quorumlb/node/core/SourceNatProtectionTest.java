package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.api.cluster.ClusterStatusHandler;
import io.quorumlb.node.api.cluster.MaintenanceHandler;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.SourceNatReport;
import io.quorumlb.node.core.sourcenat.SourceNatCounts;
import io.quorumlb.node.core.sourcenat.SourceNatProtection;
import io.quorumlb.node.core.state.ClusterMembership;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.ProbesCodec;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.proto.v1.GetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.GetNodeMaintenanceResponse;
import io.quorumlb.proto.v1.MemberRetries;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the status of n2's source NAT connections, and the guards that depend on it. */
@Tag("slow")
class SourceNatProtectionTest {
    private static final Duration SETTLE = Duration.ofSeconds(2);
    private static final Duration PAST_WARNING = Duration.ofSeconds(62);
    private static final String LACK = "n2 has source NAT connections that are not copied to n3 yet";
    private static final SimCluster TRANSLATING = translating();

    private final OwnedVipCluster cluster = new OwnedVipCluster(TRANSLATING.copy());
    private final SimCluster sim = cluster.sim;

    private static SimCluster translating() {
        SimCluster sim = new OwnedVipCluster().sim;
        sim.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.run(SETTLE);
        return sim;
    }

    @Test
    void nodeIsARiskWhileNoOtherIsKnownToHaveItsConnections() {
        observe(12);
        sim.run(SETTLE);
        assertEquals(
                List.of(), ClusterStatusHandler.redundancy(state(N1), sim.now()).getRisksList());

        observe(NatStatus.Unknown.FAILED);
        sim.run(SETTLE);
        var risk = ClusterStatusHandler.redundancy(state(N1), sim.now()).getRisks(0);
        assertEquals("n2", risk.getNode());
        assertTrue(risk.getReason().endsWith("n3 may lack copies of the connections"), risk::toString);
    }

    @Test
    void countIsReportedAtOnceAndBecomesAProblemOnlyIfItLasts() {
        observe(12);
        sim.run(SETTLE);
        var report = ClusterStatusHandler.of(state(N1), sim.now()).getNodes(1).getReport();
        assertEquals(12, report.getDatapath().getSourceNat().getUnprotectedConnections());
        assertEquals(List.of("n3"), report.getDatapath().getSourceNat().getLackingNodesList());
        assertEquals(List.of(), conditions(N2));

        runQuickly(PAST_WARNING);
        assertEquals(
                List.of(Condition.ofNode(
                        "n2",
                        FindingCode.CONNECTIONS_UNPROTECTED,
                        "12 source NAT connections are unprotected: not copied to n3 (not connected)")),
                conditions(N2));

        observe(0);
        sim.run(SETTLE);
        assertEquals(List.of(), conditions(N2));
        assertEquals(Optional.of(new SourceNatReport(0, new TreeSet<>(), "")), report());
    }

    @Test
    void countThatChangesAllTheTimeIsGossipedRarely() {
        Set<Optional<SourceNatReport>> reports = new HashSet<>();
        for (int count = 1; count <= 18; count++) {
            observe(count);
            sim.run(Duration.ofMillis(500));
            reports.add(report());
        }

        assertEquals(2, reports.size(), reports::toString);
    }

    @Test
    void failedPeerLeavesNoConnectionUnprotected() {
        observe(12);
        cluster.kill(N3);
        sim.run(SETTLE.multipliedBy(2));

        assertEquals(Optional.of(new SourceNatReport(0, new TreeSet<>(), "")), report());
    }

    @Test
    void controllerThatCannotOpenItsTableIsAProblemUnlessItsNodeIsAlone() {
        observe(NatStatus.Unknown.FAILED);
        sim.run(SETTLE);
        var later = new StepContext(state(N2), sim.now().plus(PAST_WARNING));
        SourceNatProtection.tick(later);
        assertTrue(later.datapath().sourceNat().protection().warning().startsWith("cannot copy"));

        var alone = new StepContext(state(N2), later.now);
        alone.setSettings(alone.settings()
                .withMembership(ClusterMembership.configured(
                        new TreeMap<>(ClusterFixture.controlAddresses().subMap(N2, N3)))));
        SourceNatProtection.onObserved(
                alone, new NatStatus(12, Optional.empty(), new TreeMap<>(), EntryCounts.NONE, NatStatus.NONE.totals()));
        SourceNatProtection.tick(alone);
        assertEquals("", alone.datapath().sourceNat().protection().warning());
    }

    @Test
    void onlyTheLackingNodeMayEnterMaintenanceAndItsReturnWaitsForTheCopies() {
        observe(12);
        sim.run(SETTLE);
        for (String node : List.of("n1", "n2")) {
            String error = assertThrows(StatusRuntimeException.class, () -> startMaintenance(node))
                    .toString();
            assertTrue(error.contains(LACK) && error.contains("--force"), error);
        }
        assertEquals(List.of(LACK), progress("n2").getIncompleteTablesList());

        sim.log.operator(startMaintenance("n3").command());
        sim.run(Duration.ofSeconds(6));

        assertEquals(0, report().orElseThrow().unprotected());
        assertTrue(progress("n3").getUnproven().contains(LACK), progress("n3")::toString);
    }

    @ParameterizedTest
    @EnumSource(NatStatus.Unknown.class)
    void unknownCountIsNeverReportedAsZeroAndBlocksMaintenance(NatStatus.Unknown reason) {
        sim.node(N2).deliver(new NodeEvent.ConnectionsCounted(Optional.of(OpenConnections.NONE)));
        observe(reason);
        sim.run(SETTLE);

        var report = ClusterStatusHandler.of(state(N1), sim.now())
                .getNodes(1)
                .getReport()
                .getDatapath()
                .getSourceNat();
        assertEquals(1, report.getUnprotectedConnections());
        assertEquals(List.of("n1", "n3"), report.getLackingNodesList());
        assertEquals(reason.description(), report.getUnknownReason());
        assertEquals(Optional.empty(), SourceNatCounts.complete(state(N2)));
        for (String node : List.of("n1", "n2", "n3")) {
            String error = assertThrows(StatusRuntimeException.class, () -> startMaintenance(node))
                    .toString();
            assertTrue(error.contains("n2 does not know") && error.contains(reason.description()), error);
            assertTrue(progress(node).getUnproven().contains("n2 does not know"), progress(node)::toString);
        }

        observe(0);
        sim.run(SETTLE);
        assertEquals(List.of(), progress("n2").getIncompleteTablesList());
        assertEquals(Optional.of(OpenConnections.NONE), SourceNatCounts.complete(state(N2)));
    }

    @Test
    void retriesAreReportedOnRequestAndNotByGossip() {
        List<Integer> members =
                List.copyOf(state(N2).cluster().model().members().keySet());
        observe(0);
        sim.run(SETTLE);
        var gossiped = state(N2).datapath().sourceNat().protection().report();

        var retries = new TreeMap<>(Map.of(members.getFirst(), new RetryCounts(1, 2, 3, 4)));
        var totals = new NatStatus.Totals(0, 0, 0, 0, 0, 0, retries, new TreeMap<>());
        sim.node(N2)
                .deliver(new NodeEvent.SourceNatObserved(
                        new NatStatus(0, Optional.empty(), new TreeMap<>(), EntryCounts.NONE, totals)));
        sim.run(SETTLE.multipliedBy(3));

        MonotonicTime now = sim.now();
        assertEquals(
                MemberRetries.newBuilder()
                        .setRefused(1)
                        .setUnanswered(2)
                        .setAccepted(3)
                        .setFailed(4)
                        .build(),
                ProbesCodec.toWire(state(N2), members.getFirst(), now).getRetries());
        assertFalse(ProbesCodec.toWire(state(N2), members.getLast(), now).hasRetries());
        assertFalse(ProbesCodec.toWire(state(N1), members.getFirst(), now).hasRetries());
        assertEquals(gossiped, state(N2).datapath().sourceNat().protection().report());
    }

    private void observe(NatStatus.Unknown reason) {
        sim.node(N2).deliver(new NodeEvent.SourceNatObserved(NatStatus.closed(reason, NatStatus.NONE.totals())));
    }

    /** Makes n2's controller report connections that n3 lacks. */
    private void observe(long missing) {
        var peers = Map.of(
                "n1",
                new NatStatus.Peer(0, false, Optional.empty(), false),
                "n3",
                new NatStatus.Peer(missing, true, Optional.of("not connected"), false));
        sim.node(N2)
                .deliver(new NodeEvent.SourceNatObserved(new NatStatus(
                        missing, Optional.empty(), new TreeMap<>(peers), EntryCounts.NONE, NatStatus.NONE.totals())));
    }

    private void runQuickly(Duration time) {
        for (long ticks = time.toMillis() / 250; ticks > 0; ticks--) {
            sim.tick(Duration.ofMillis(250));
        }
    }

    private NodeState state(NodeId node) {
        return sim.node(node).state();
    }

    private List<Condition> conditions(NodeId node) {
        return sim.node(node).report().conditions();
    }

    private Optional<SourceNatReport> report() {
        return sim.node(N2).report().datapath().sourceNat();
    }

    private WritePlan startMaintenance(String node) {
        var request = SetNodeMaintenanceRequest.newBuilder()
                .setNode(node)
                .setMaintenance(true)
                .build();
        return call(handler -> handler.set(request, Commands.origin(request.getOptions(), "digest")));
    }

    private GetNodeMaintenanceResponse progress(String node) {
        return call(handler ->
                handler.get(GetNodeMaintenanceRequest.newBuilder().setNode(node).build()));
    }

    private <T> T call(Function<MaintenanceHandler, T> call) {
        try (var links = new PeerLinks(
                state(N1).settings(),
                new TreeMap<>(),
                _ -> InsecureChannelCredentials.create(),
                new PeerStatistics(_ -> {}),
                sim.now()::nanos)) {
            return call.apply(new MaintenanceHandler(new StateWatch(state(N1)), links, sim.now()::nanos));
        }
    }
}
