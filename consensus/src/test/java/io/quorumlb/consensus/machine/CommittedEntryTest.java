package io.quorumlb.consensus.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class CommittedEntryTest {
    @Test
    @SuppressWarnings("NullAway") // The null is the injected defect.
    void exceptionRejectsTheEntryAndKeepsTheState() {
        ClusterState state = ClusterState.empty();
        var write = new Command.CreatePool(null);
        assertThrows(RuntimeException.class, () -> StateMachine.apply(state, write));

        ApplyResult applied = StateMachine.applyCommitted(state, write);

        assertSame(state, applied.state());
        assertEquals(
                StateMachine.INTERNAL_ERROR,
                assertInstanceOf(Outcome.Rejected.class, applied.outcome()).field());
    }
}
