package io.quorumlb.node.core.gateway;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.FakeLog;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Segments p2 (id 1) and p3 (id 2), each with a gateway of n1, n2 and n3. */
class GatewayPlanTest {
    private ClusterState state = site();

    private static ClusterState site() {
        var log = new FakeLog();
        ClusterFixture.configure(log);
        return log.state();
    }

    private SortedMap<GatewayId, NodeId> next(GatewayCandidate n1, GatewayCandidate n2, GatewayCandidate n3) {
        SortedMap<NodeId, GatewayCandidate> fitness = new TreeMap<>();
        fitness.put(N1, n1);
        fitness.put(N2, n2);
        fitness.put(N3, n3);
        SortedMap<GatewayId, NodeId> next = GatewayPlan.next(state, fitness);
        if (!next.equals(state.movedGateways())) {
            var command = new Command.AssignGateways(state.movedGateways(), next, "test");
            state = StateMachine.apply(state, command).state();
        }
        return next;
    }

    private static SortedMap<GatewayId, NodeId> away(NodeId home, NodeId inP2, NodeId inP3) {
        SortedMap<GatewayId, NodeId> moved = new TreeMap<>();
        moved.put(new GatewayId(1, home), inP2);
        moved.put(new GatewayId(2, home), inP3);
        return moved;
    }

    @Test
    void nothingMovesWhileAllNodesAreHealthy() {
        assertEquals(new TreeMap<>(), next(GatewayCandidate.SETTLED, GatewayCandidate.TAKES, GatewayCandidate.HOLDS));
    }

    @Test
    void gatewaysOfALostNodeAreSpreadOverTheOthers() {
        assertEquals(away(N3, N1, N2), next(GatewayCandidate.TAKES, GatewayCandidate.TAKES, GatewayCandidate.LOST));
    }

    @Test
    void gatewayFailsBackOnlyOnceItsPreferredOwnerIsSettled() {
        var moved = next(GatewayCandidate.SETTLED, GatewayCandidate.SETTLED, GatewayCandidate.LOST);
        assertEquals(moved, next(GatewayCandidate.SETTLED, GatewayCandidate.SETTLED, GatewayCandidate.HOLDS));
        assertEquals(moved, next(GatewayCandidate.SETTLED, GatewayCandidate.SETTLED, GatewayCandidate.TAKES));
        assertEquals(
                new TreeMap<>(), next(GatewayCandidate.SETTLED, GatewayCandidate.SETTLED, GatewayCandidate.SETTLED));
    }

    @Test
    void lostFailoverOwnerLosesAllGateways() {
        next(GatewayCandidate.TAKES, GatewayCandidate.TAKES, GatewayCandidate.LOST);
        SortedMap<GatewayId, NodeId> all = away(N3, N2, N2);
        all.putAll(away(N1, N2, N2));
        assertEquals(all, next(GatewayCandidate.LOST, GatewayCandidate.TAKES, GatewayCandidate.LOST));
    }

    @Test
    void gatewayStaysWithoutAnEligibleNode() {
        assertEquals(new TreeMap<>(), next(GatewayCandidate.LOST, GatewayCandidate.LOST, GatewayCandidate.HOLDS));
        assertEquals(new TreeMap<>(), next(GatewayCandidate.HOLDS, GatewayCandidate.HOLDS, GatewayCandidate.LOST));
    }
}
