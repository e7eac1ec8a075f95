package io.quorumlb.node.core.health.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemberProbeTest {
    private static final MonotonicTime NOW = new MonotonicTime(0);

    private static String detailAfter(ProbeResult... results) {
        MemberProbe probe = MemberProbe.first(NOW);
        for (ProbeResult result : results) {
            probe = probe.counted(new ProbeQueue.Completed(result, NOW, Duration.ZERO), ClusterFixture.MONITOR);
        }
        return probe.detail();
    }

    private static ProbeResult up(String detail) {
        return new ProbeResult(true, detail);
    }

    @Test
    void detailIsTheLastProbeResult() {
        assertEquals("301", detailAfter(up("200 in 1 ms"), up("200 in 2 ms"), up("301 in 15 ms")));
        assertEquals("no answer", detailAfter(up("1"), up("2"), new ProbeResult(false, "no answer")));
    }

    @Test
    void healthBasedOnSilenceIsFlaggedOnlyWhileItLasts() {
        String weak = Observation.WEAK + "no answer within 500 ms counts as up";
        assertEquals(weak, detailAfter(up("1"), up("2"), up(weak), up(weak)));
        assertEquals("4 bytes", detailAfter(up(weak), up(weak), up("5 bytes in 1 ms"), up("4 bytes in 1 ms")));
        List<ProbeResult> quiet = Stream.generate(() -> up(weak)).limit(5).toList();
        assertEquals(weak, detailAfter(quiet.toArray(ProbeResult[]::new)));
    }
}
