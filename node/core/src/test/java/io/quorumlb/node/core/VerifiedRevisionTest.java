package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static io.quorumlb.node.core.report.ServiceHealth.State.DEGRADED;
import static io.quorumlb.node.core.report.ServiceHealth.State.DOWN;
import static io.quorumlb.node.core.report.ServiceHealth.State.SERVING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.install.state.SwitchPhase;
import io.quorumlb.node.core.query.GenerationVerification;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.query.RevisionScope;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.VipHealth;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.VerifiedRevision;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Tests the revision that nodes report as verified, and the waits and states that depend on it. */
class VerifiedRevisionTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int OTHER_POOL = 2;

    private final SimCluster cluster = SimCluster.converged();

    private long revision() {
        return cluster.log.state().revision();
    }

    private NodeState leader() {
        return cluster.node(N1).state();
    }

    private GenerationVerification waitFor(int pool) {
        return GenerationVerifications.of(
                leader(), pool, cluster.log.state().generationNumber(pool), revision(), cluster.now());
    }

    private VerifiedRevision verified(NodeId node) {
        return cluster.node(node).report().datapath().revision().orElseThrow();
    }

    private void addListener() {
        cluster.log.operator(new Command.CreateListener(
                "web", TestObjects.listener(0, "second", ClusterFixture.VIP, Protocol.UDP, 81, 0)));
    }

    /** Leaves every node in the middle of an audit. */
    private void holdAudits() {
        for (NodeDriver node : cluster.nodes()) {
            node.muted.add(NodeEffect.ReadSwitch.class);
        }
        cluster.until(
                () -> cluster.nodes().stream()
                        .allMatch(node -> node.state().datapath().phase() == SwitchPhase.AUDITING),
                LIMIT);
    }

    private void finishAudit(NodeId id) {
        NodeDriver node = cluster.node(id);
        node.muted.clear();
        node.deliver(node.ovs.readBack(0));
    }

    private List<ServiceHealth.State> services() {
        return ServiceHealthEvaluator.of(leader(), cluster.now()).stream()
                .map(ServiceHealth::state)
                .toList();
    }

    @Test
    void listenerCreatedDuringAnAuditIsNeitherVerifiedNorServing() {
        long before = revision();
        holdAudits();
        addListener();
        cluster.run(Duration.ofMillis(500));

        assertEquals(List.of(), waitFor(WEB).verifiedBy());
        assertEquals(
                "has not verified revision %d in its switch yet, only %d".formatted(before + 1, before),
                waitFor(WEB).missing().getFirst().reason());
        assertFalse(GenerationVerifications.ofRevision(leader(), revision(), cluster.now())
                .complete());
        assertFalse(ClusterViews.of(leader(), cluster.now()).converged());
        assertEquals(List.of(SERVING, DOWN), services());

        finishAudit(N1);
        finishAudit(N2);
        cluster.until(() -> waitFor(WEB).verifiedBy().equals(List.of(N1, N2)), LIMIT);
        assertFalse(waitFor(WEB).complete());
        assertEquals(List.of(SERVING, DEGRADED), services());

        finishAudit(N3);
        cluster.until(() -> waitFor(WEB).complete(), LIMIT);
        assertEquals(List.of(SERVING, SERVING), services());
    }

    @Test
    void changedListenerKeepsServingUntilTheChangeIsVerified() {
        holdAudits();
        Listener listener = cluster.log.state().model().listener("web-http").orElseThrow();
        cluster.log.operator(new Command.SetListener("web", listener.withWhenEmpty(new EmptyPolicy.Reject())));
        cluster.run(Duration.ofMillis(500));

        assertFalse(waitFor(WEB).complete());
        assertEquals(List.of(SERVING), services());
    }

    @Test
    void revisionThatChangesNoFlowIsVerifiedWithoutWaitingForTheAudit() {
        holdAudits();
        cluster.forget();
        cluster.log.operator(
                new Command.SetLabels(ObjectKind.LISTENER, "web-http", new Labels(new TreeMap<>(Map.of("a", "b")))));

        cluster.until(() -> waitFor(WEB).complete(), LIMIT);
        assertEquals(List.of(), cluster.node(N2).wanted(NodeEffect.ChangeSwitch.class));
    }

    @Test
    void unresolvedMemberHoldsBackOnlyItsOwnPool() {
        cluster.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "app", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        cluster.log.operator(new Command.CreateMember(
                "app", "p2", new Member(0, 0, 0, "app1", MemberKey.parse("10.20.0.77:80"), 1, AdminState.ENABLED)));
        cluster.answers(5, true);
        cluster.until(() -> verified(N2).lagging().containsKey(OTHER_POOL), LIMIT);

        addListener();
        cluster.until(() -> waitFor(WEB).complete(), LIMIT);
        assertEquals(List.of(WEB), List.copyOf(RevisionScope.pools(cluster.log.state(), revision())));
        assertTrue(GenerationVerifications.ofRevision(leader(), revision(), cluster.now())
                .complete());
        assertEquals(List.of(), waitFor(OTHER_POOL).verifiedBy());
    }

    @Test
    void quarantinedListenerHoldsBackOnlyItsOwnPool() {
        cluster.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "app", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        NodeDriver n2 = cluster.node(N2);
        n2.expectsDefects = true;
        cluster.log.bent.put(
                N2,
                state -> state.model()
                        .listener("second")
                        .map(listener -> state.withModel(
                                withListener(state.model(), listener.withVip(IpAddress.parse("fd00::1")))))
                        .orElse(state));
        addListener();

        cluster.until(() -> waitFor(OTHER_POOL).complete(), LIMIT);
        assertEquals(List.of(N1, N3), waitFor(WEB).verifiedBy());
        assertTrue(waitFor(WEB).missing().getFirst().reason().contains("for listener second"));

        cluster.log.operator(new Command.DeleteListener("second"));
        cluster.until(() -> waitFor(WEB).complete(), LIMIT);
    }

    private static Model withListener(Model model, Listener listener) {
        return model.next(
                model.segments(),
                model.pools(),
                model.members(),
                model.listeners().with(listener.id(), listener),
                model.loadBalancers());
    }

    @Test
    void lostSwitchRevokesTheRevisionAndTheNodeIsNotServing() {
        cluster.log.operator(new Command.DeleteListener("web-http"));
        cluster.until(() -> waitFor(WEB).complete(), LIMIT);

        cluster.node(N1).ovs.reachable = false;
        cluster.until(() -> verified(N1).equals(VerifiedRevision.NONE), LIMIT);
        assertFalse(NodeHealthEvaluator.of(leader(), cluster.now()).getFirst().serving());

        cluster.node(N1).ovs.reachable = true;
        cluster.until(() -> verified(N1).revision() == revision(), LIMIT);
    }

    @Test
    void nodeOfAnEarlierReleaseCountsByItsGeneration() {
        NodeDriver n3 = cluster.node(N3);
        var send = n3.gossip;
        n3.gossip = (to, message) -> send.accept(to, withoutRevision(message));
        cluster.cut.add("n2-n3");
        n3.muted.add(NodeEffect.ChangeSwitch.class);
        cluster.admin("be1", AdminState.DRAINED);
        cluster.run(Duration.ofMillis(300));
        assertEquals(List.of(N1, N2), waitFor(WEB).verifiedBy());

        n3.muted.clear();
        n3.deliver(new NodeEvent.ChangeUnconfirmed("lost"));
        cluster.until(() -> waitFor(WEB).complete(), LIMIT);
        assertEquals(
                Optional.empty(),
                ClusterViews.view(leader(), N3, cluster.now())
                        .freshReport()
                        .orElseThrow()
                        .datapath()
                        .revision());
    }

    private static GossipMessage withoutRevision(GossipMessage message) {
        List<RecordDelta> deltas = message.deltas().stream()
                .map(delta -> new RecordDelta(
                        delta.owner(),
                        delta.incarnation(),
                        delta.base(),
                        delta.version(),
                        delta.finalVersion(),
                        delta.entries().stream()
                                .map(entry -> entry.content() instanceof EntryContent.OfNode(NodeReport report)
                                        ? RecordEntry.own(
                                                entry.key(),
                                                entry.version(),
                                                new EntryContent.OfNode(report.withDatapath(
                                                        report.datapath().withRevision(Optional.empty()))))
                                        : entry)
                                .toList()))
                .toList();
        return new GossipMessage(message.heartbeats(), deltas, message.held(), message.requested());
    }

    @Test
    void ownedVipIsVerifiedOnlyThroughItsOwner() {
        var owned = new OwnedVipCluster();
        BooleanSupplier complete = () -> GenerationVerifications.of(
                        owned.sim.node(N1).state(),
                        OTHER_POOL,
                        owned.sim.log.state().generationNumber(OTHER_POOL),
                        owned.sim.log.state().revision(),
                        owned.sim.now())
                .complete();
        IpAddress vip = IpAddress.parse("10.30.0.60");
        owned.addListener(vip);
        owned.sim.until(complete, LIMIT);
        assertEquals(VipHealth.State.ANSWERED, owned.health(N1, vip).state());

        // Its switch keeps the VIP, but installs nothing.
        owned.sim.node(N3).frozen = true;
        owned.sim.run(Duration.ofSeconds(3));
        assertFalse(complete.getAsBoolean());
        owned.sim.until(complete, LIMIT.plusSeconds(20));
        assertNotEquals(N3, owned.owner(OwnedVipCluster.OF_N3).node());
    }
}
