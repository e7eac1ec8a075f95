package io.quorumlb.consensus.machine.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NodeServiceTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private ClusterState state = TestStates.latest();

    private Outcome set(NodeId node, Service service, NodeId... staying) {
        ApplyResult applied = StateMachine.apply(
                state, new Command.SetService(node, service, "test", new TreeSet<>(List.of(staying))));
        state = applied.state();
        return applied.outcome();
    }

    @Test
    void aNodeLeavesAndReturnsAndTheRevisionStays() {
        assertEquals(new Outcome.Done(0, 0), set(N1, Service.OUT, N2, N3));
        assertEquals("test", state.outOfService().get(N1));
        assertTrue(state.inService(N2));
        assertEquals(new Outcome.Done(0, 0), set(N1, Service.IN));
        assertTrue(state.inService(N1));
    }

    @Test
    void lastNodeCannotLeaveService() {
        set(N1, Service.OUT, N2, N3);
        set(N2, Service.OUT, N1, N3);
        ClusterState before = state;
        for (NodeId[] staying : List.of(new NodeId[] {}, new NodeId[] {N3}, new NodeId[] {N1, N2, N3})) {
            Outcome.Rejected refused = assertInstanceOf(Outcome.Rejected.class, set(N3, Service.OUT, staying));
            assertEquals(Outcome.Cause.LIMIT, refused.cause());
            assertSame(before, state);
        }
    }

    @Test
    void theFirstReasonIsKept() {
        set(N1, Service.OUT, N2);
        state = StateMachine.apply(
                        state, new Command.SetService(N1, Service.OUT, "another", new TreeSet<>(List.of(N2))))
                .state();
        assertEquals("test", state.outOfService().get(N1));
    }

    private Outcome maintain(NodeId node, Service service, int stayingMin, NodeId... staying) {
        ApplyResult applied = StateMachine.apply(
                state,
                new Command.SetMaintenance(
                        node, service, "new disk", "admin", new TreeSet<>(List.of(staying)), stayingMin));
        state = applied.state();
        return applied.outcome();
    }

    @Test
    void maintenanceLastsUntilItIsEnded() {
        assertEquals(new Outcome.Done(0, 0), maintain(N2, Service.OUT, 2, N1, N3));
        assertEquals(
                Optional.of(new Maintenance("new disk", 0, "admin")),
                state.nodes().maintenance(N2));
        assertFalse(state.nodes().isForwarding(N2));
        assertTrue(state.inService(N2), "nothing is wrong with it");
        assertEquals(new Outcome.Done(0, 0), maintain(N2, Service.IN, 0));
        assertTrue(state.nodes().isForwarding(N2));
    }

    @Test
    void twoOperatorsDoNotTakeTwoOfThreeNodes() {
        maintain(N2, Service.OUT, 2, N1, N3);
        ClusterState before = state;
        Outcome.Rejected refused = assertInstanceOf(Outcome.Rejected.class, maintain(N1, Service.OUT, 2, N2, N3));
        assertEquals(Outcome.Cause.LIMIT, refused.cause());
        assertSame(before, state);
        assertEquals(new Outcome.Done(0, 0), maintain(N1, Service.OUT, 0, N2, N3), "unless one insists");
    }

    @Test
    void nodeInMaintenanceDoesNotCountAsRemaining() {
        maintain(N2, Service.OUT, 2, N1, N3);
        set(N1, Service.OUT, N2, N3);
        assertInstanceOf(Outcome.Rejected.class, set(N3, Service.OUT, N1, N2));
    }

    @Test
    void repeatedMaintenanceKeepsItsStartTime() {
        state = state.withRequests(state.requests().advancedTo(1_000));
        maintain(N2, Service.OUT, 2, N1, N3);
        state = state.withRequests(state.requests().advancedTo(9_000));
        state = StateMachine.apply(state, new Command.SetMaintenance(N2, Service.OUT, "", "other", new TreeSet<>(), 2))
                .state();
        assertEquals(
                Optional.of(new Maintenance("new disk", 1_000, "admin")),
                state.nodes().maintenance(N2));
    }
}
