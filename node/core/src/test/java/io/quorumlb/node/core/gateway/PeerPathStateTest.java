package io.quorumlb.node.core.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.core.ranking.state.PeerPathState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeerPathStateTest {
    @Test
    void nodeStaysDeadAfterSevenYearsOfProbes() {
        var now = new MonotonicTime(0);
        Duration period = Duration.ofMillis(100);
        PeerPathState next = new PeerPathState(
                        now, period, Integer.MAX_VALUE, Integer.MAX_VALUE, Optional.of(now), false)
                .probeSent(now, period)
                .withResult(false, now.plus(Duration.ofDays(7 * 365)));

        assertEquals(PeerPathState.Result.DEAD, next.reportedResult());
        assertEquals(1L << 31, next.probesSent());
    }
}
