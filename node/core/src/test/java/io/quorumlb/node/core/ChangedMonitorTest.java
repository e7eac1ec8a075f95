package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A monitor change that fails every member is treated as a mistake and does not take the service down. */
class ChangedMonitorTest {
    private static final List<Integer> ALL = List.of(ClusterFixture.BE1, 2, 3, 4);

    private final SimCluster cluster = SimCluster.converged();

    private List<Integer> eligible() {
        return cluster.log.state().generation(ClusterFixture.WEB).orElseThrow().eligible().stream()
                .map(TableMember::id)
                .toList();
    }

    private List<String> holds(NodeId node) {
        return cluster.node(node).web().holds().stream().map(Hold::code).toList();
    }

    private void change(String path) {
        var monitor = TestObjects.monitor(TestObjects.http(path), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
        cluster.log.operator(Command.setPoolMonitor("web", monitor));
    }

    private boolean untried() {
        return cluster.log.state().model().pool("web").orElseThrow().monitorUntried();
    }

    @Test
    void monitorThatFailsAllMembersRemovesNoneUnderANewLeader() {
        change("/moved");
        ALL.forEach(member -> cluster.answers(member, false));
        cluster.run(Duration.ofSeconds(20));
        assertEquals(ALL, eligible());
        assertEquals(List.of("mass-failure-held"), holds(ClusterFixture.N1));
        assertEquals(Map.of(), cluster.log.state().outOfService(), "all see the same: no node is to blame");
        ServiceHealth reported = ServiceHealthEvaluator.of(
                        cluster.node(ClusterFixture.N2).state(), cluster.now())
                .getFirst();
        assertEquals(ServiceHealth.State.DEGRADED, reported.state());
        assertEquals(
                List.of(
                        "be1, be2, be3, ... still receive traffic: probe, seen by 3 of 3 nodes; see 'lbctl pool plan web'"),
                reported.reasons());
        cluster.restartControllers(ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3);
        cluster.log.elect(ClusterFixture.N2);
        ALL.forEach(member -> cluster.answers(member, false));
        cluster.run(Duration.ofSeconds(20));
        assertEquals(ALL, eligible());
        assertEquals(List.of("mass-failure-held"), holds(ClusterFixture.N2));
        assertEquals(Map.of(), cluster.log.state().outOfService());
        assertTrue(untried());
        ALL.forEach(member -> cluster.answers(member, true));
        cluster.until(() -> !untried(), Duration.ofSeconds(10));
        assertEquals(List.of(), holds(ClusterFixture.N2));
    }

    @Test
    void failureCountsAfterAllMembersHavePassed() {
        change("/moved");
        Duration trial = cluster.until(() -> !untried(), Duration.ofSeconds(10));
        assertTrue(trial.compareTo(Duration.ofSeconds(4)) > 0, "nobody is taken for well by the old monitor: " + trial);
        ALL.forEach(member -> cluster.answers(member, false));
        cluster.until(() -> eligible().isEmpty(), Duration.ofSeconds(5));
    }

    @Test
    void singleMemberThatFailsTheNewMonitorIsRemoved() {
        change("/moved");
        cluster.answers(ClusterFixture.BE1, false);
        cluster.until(() -> eligible().equals(List.of(2, 3, 4)), Duration.ofSeconds(10));
    }
}
