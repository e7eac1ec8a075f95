package io.quorumlb.node.core.ranking.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HoldDownTest {
    private static final NodeFault FAULT = new NodeFault(NodeFault.Kind.LINK_LOSS, true, "loses frames");

    private MonotonicTime now = new MonotonicTime(0);
    private HoldDown holdDown = HoldDown.first(FAULT);

    /** Ends the fault, lets it recur after the given time, and returns the next hold-down in seconds. */
    private long recurAfter(long seconds) {
        holdDown = holdDown.ended(now);
        now = now.plus(Duration.ofSeconds(seconds));
        holdDown = holdDown.confirmed(FAULT, now);
        return holdDown.length().toSeconds();
    }

    @Test
    void recurrencesDoubleItUpToTenMinutes() {
        assertEquals(
                List.of(20L, 40L, 80L, 160L, 320L, 600L, 600L),
                Stream.generate(() -> recurAfter(holdDown.length().toSeconds()))
                        .limit(7)
                        .toList());
    }

    @Test
    void aFaultThatReturnsBeforeTheTrafficOnlyRestartsIt() {
        assertEquals(10, recurAfter(9));
        assertTrue(holdDown.isRunning(now.plus(Duration.ofHours(1))));
    }

    @Test
    void itOutlastsThePeriodOfAFault() {
        assertEquals(90, recurAfter(60));
        assertEquals(90, recurAfter(60));
        assertEquals(180, recurAfter(1_200));
    }

    @Test
    void anOperatorEndsItOnlyAfterTheFault() {
        assertTrue(holdDown.skipped(now).isRunning(now));
        assertFalse(holdDown.ended(now).skipped(now).isRunning(now));
    }

    @Test
    void itIsForgottenHalfAnHourAfterItsEnd() {
        assertFalse(holdDown.ended(now).isForgotten(now.plus(Duration.ofMinutes(30))));
        assertTrue(holdDown.ended(now).isForgotten(now.plus(Duration.ofMinutes(31))));
    }
}
