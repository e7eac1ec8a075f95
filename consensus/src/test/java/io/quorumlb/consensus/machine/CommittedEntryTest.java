package io.quorumlb.consensus.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import org.junit.jupiter.api.Test;

class CommittedEntryTest {
    @Test
    @SuppressWarnings("NullAway") // The null is the injected defect.
    void exceptionRejectsTheEntryAndKeepsTheState() {
        ClusterState state = TestStates.latest();
        var write = new Command.CreatePool(null);
        assertThrows(RuntimeException.class, () -> StateMachine.apply(state, write));

        ApplyResult applied = StateMachine.applyCommitted(state, write);

        assertSame(state, applied.state());
        assertEquals(
                StateMachine.INTERNAL_ERROR,
                assertInstanceOf(Outcome.Rejected.class, applied.outcome()).field());
    }
}
