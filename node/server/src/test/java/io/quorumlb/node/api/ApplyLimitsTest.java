package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.Site;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits on the work that one manifest can cause. */
class ApplyLimitsTest {
    private final NodeState node = LargeManifest.emptyNode();

    @ParameterizedTest
    @CsvSource({"LISTENERS_ON_ONE_VIP, would form 601000 pairs", "LINKED_POOLS, would have 601000 members"})
    void productsOfObjectCountsAreLimited(LargeManifest shape, String expected) {
        Site.Builder site = shape.of(1000).toBuilder();
        site.getPoolsBuilder(0).setSlots(65_536);
        for (int i = 1; i <= 600; i++) {
            site.addMembers(LargeManifest.member("web", "m" + i, i));
        }
        Outcome outcome = StateMachine.apply(node.cluster(), LargeManifest.batch(node, site.build()))
                .outcome();
        var refused = assertInstanceOf(Outcome.Rejected.class, outcome);
        assertEquals(Outcome.Cause.LIMIT, refused.cause());
        assertTrue(refused.message().contains(expected), refused::message);
    }

    @Test
    void validationCanBeAbandonedAfterTheEditsAreMade() {
        Command.Batch batch = LargeManifest.batch(node, LargeManifest.LISTENERS_ON_ONE_VIP.of(100));
        var steps = new AtomicInteger();
        assertThrows(
                CancellationException.class,
                () -> StateMachine.apply(node.cluster(), batch, () -> {
                    if (steps.incrementAndGet() > batch.parts().size() + 50) {
                        throw new CancellationException();
                    }
                }));
    }
}
