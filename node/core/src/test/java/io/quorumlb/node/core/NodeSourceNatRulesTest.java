package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.ovs.pipeline.SourceNatRules.Peer.FAILED;
import static io.quorumlb.ovs.pipeline.SourceNatRules.Peer.FILLING;
import static io.quorumlb.ovs.pipeline.SourceNatRules.Peer.LIVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.install.state.Quarantine;
import io.quorumlb.node.core.query.RequiredTimeouts;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.sourcenat.NodeSourceNatRules;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pool web uses source NAT. */
@Tag("slow")
class NodeSourceNatRulesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofSeconds(15);
    private static final SimCluster TRANSLATING = translating();

    private final OwnedVipCluster cluster = new OwnedVipCluster(TRANSLATING.copy());
    private final SimCluster sim = cluster.sim;

    static SimCluster translating() {
        SimCluster sim = new OwnedVipCluster().sim;
        sim.run(SECOND);
        sim.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.run(SECOND);
        sim.forget();
        return sim;
    }

    @Test
    void rulesKeepTheirIdentityThroughAuditsAndUnrelatedRevisions() {
        SourceNatRules before = rules(N2);
        assertEquals(state(N2).datapath().verified(), Optional.of(before.intent()));
        assertEquals(RequiredTimeouts.of(sim.log.state()), before.timeouts());
        assertEquals(Map.of("n1", LIVE, "n3", LIVE), before.peers());
        assertTrue(before.current());

        sim.log.elect(N3);
        sim.run(Duration.ofSeconds(5));

        assertSame(before, rules(N2));
    }

    @Test
    void lastVerifiedIntentStaysWhileAChangeIsInstalled() {
        SourceNatRules before = rules(N2);
        sim.node(N2).ovs.refuses = true;
        sim.admin("be1", AdminState.DRAINED);
        sim.until(() -> state(N2).datapath().verified().isEmpty(), LIMIT);
        sim.run(SECOND);
        assertSame(before.intent(), rules(N2).intent());

        sim.node(N2).ovs.refuses = false;
        sim.until(() -> state(N2).datapath().verified().isPresent(), LIMIT);
        assertNotEquals(before.intent(), rules(N2).intent());
        assertTrue(rules(N2).current());
    }

    @Test
    void nodeWithoutALeaderCopiesButEndsNoConnection() {
        SourceNatRules before = rules(N2);
        sim.log.loseLeader();
        sim.run(Duration.ofSeconds(5));
        assertSame(before.intent(), rules(N2).intent());
        assertFalse(rules(N2).current());

        sim.log.elect(N1);
        sim.until(() -> rules(N2).current(), LIMIT);
    }

    @Test
    void controllerThatRestartsWithoutAQuorumCopiesButEndsNoConnection() {
        SourceNatRules before = rules(N2);
        sim.log.loseLeader();
        sim.restartControllers(N2);
        sim.until(() -> NodeSourceNatRules.of(state(N2)).isPresent(), LIMIT);

        assertEquals(before.intent().listeners(), rules(N2).intent().listeners());
        assertEquals(before.intent().segments(), rules(N2).intent().segments());
        assertEquals(before.timeouts(), rules(N2).timeouts());
        assertFalse(rules(N2).current());
        assertEquals(List.of(), sim.node(N2).wanted(NodeEffect.ChangeSwitch.class));

        sim.log.elect(N1);
        sim.until(() -> rules(N2).current(), LIMIT);
        assertEquals(state(N2).datapath().verified(), Optional.of(rules(N2).intent()));
    }

    @Test
    void partialIntentOfASourceNatPoolIsNotCurrent() {
        int web = ClusterFixture.WEB;
        int app = sim.log.state().model().pool("app").orElseThrow().id();
        int listener = sim.log.state().model().listenersReaching(web).getFirst().id();

        assertFalse(isCurrentAfter(step -> outdate(step, web)));
        assertFalse(isCurrentAfter(step -> exclude(step, Defect.Scope.POOL, web)));
        assertFalse(isCurrentAfter(step -> exclude(step, Defect.Scope.LISTENER, listener)));
        assertTrue(isCurrentAfter(step -> outdate(step, app)));
        assertTrue(isCurrentAfter(step -> exclude(step, Defect.Scope.POOL, app)));
    }

    @Test
    void restartedSwitchHasNoRulesUntilItHasFlowsAndItsPeersRateItFilling() {
        NodeDriver node = sim.node(N3);
        node.muted.add(NodeEffect.PullTable.class);
        node.ovs.refuses = true;
        node.ovs.flows.clear();
        node.deliver(new NodeEvent.SwitchLost("connection closed"));
        sim.run(SECOND);
        assertEquals(Optional.empty(), NodeSourceNatRules.of(state(N3)));

        node.ovs.refuses = false;
        sim.until(() -> NodeSourceNatRules.of(state(N3)).isPresent(), LIMIT);
        assertEquals(FILLING, rules(N2).peers().get("n3"));
    }

    @Test
    void deadLeaderIsFailedWithoutAnElectionOnceItCannotHavePaused() {
        cluster.kill(N1);
        sim.log.loseLeader();

        Duration took = sim.until(() -> rules(N2).peers().get("n1") == FAILED, LIMIT);

        assertTrue(took.toMillis() >= 2_500 && took.toMillis() <= 3_200, took::toString);
    }

    @Test
    void peerWithADeadControllerAndALiveSwitchIsLive() {
        sim.node(N3).frozen = true;
        sim.run(Duration.ofSeconds(12));

        assertEquals(LIVE, rules(N2).peers().get("n3"));
    }

    @Test
    void nodeThatIsCutOffNeverRatesItsPeersFailed() {
        cluster.isolate(N3);
        for (int tick = 0; tick < 100; tick++) {
            sim.run(Duration.ofMillis(50));
            assertEquals(Map.of("n1", LIVE, "n2", LIVE), rules(N3).peers());
        }
        assertEquals(FAILED, rules(N2).peers().get("n3"));
    }

    private boolean isCurrentAfter(Consumer<StepContext> change) {
        var step = new StepContext(state(N2), sim.now());
        change.accept(step);
        NodeSourceNatRules.tick(step);
        return NodeSourceNatRules.of(step.state()).orElseThrow().current();
    }

    private static void outdate(StepContext step, int pool) {
        step.setIntentParts(step.datapath().parts().withOutdatedPools(new TreeSet<>(Set.of(pool))));
    }

    private static void exclude(StepContext step, Defect.Scope scope, int id) {
        Defect defect = Defect.of(scope, id, "flow computation", new IllegalStateException());
        step.setDatapath(step.datapath().withQuarantine(Quarantine.NONE.withExcluded(List.of(defect))));
    }

    private NodeState state(NodeId node) {
        return sim.node(node).state();
    }

    private SourceNatRules rules(NodeId node) {
        return NodeSourceNatRules.of(state(node)).orElseThrow();
    }
}
