package io.quorumlb.node.core.path.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.LinkReading;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PathHistoryTest {
    private static final MonotonicTime NOW = new MonotonicTime(0);
    private static final IpAddress SOURCE = IpAddress.parse("fd00::14");
    private static final PathReport.Blocked SILENCE = new PathReport.Blocked(SOURCE, 22, false, true);
    private static final PathReport.Blocked REJECTION = new PathReport.Blocked(SOURCE, 22, true, true);

    private static LinkLoad load(long usualRate, long lastRate) {
        return LinkLoad.UNKNOWN
                .after(new LinkReading(1500, 0, 0), true, NOW)
                .after(new LinkReading(1500, usualRate, 0), true, NOW.plus(Duration.ofSeconds(1)))
                .after(new LinkReading(1500, usualRate + lastRate, 0), false, NOW.plus(Duration.ofSeconds(2)));
    }

    private static PathHistory fail(PathHistory start, int times, PathReport.Blocked result, LinkLoad load) {
        PathHistory path = start;
        for (int i = 0; i < times; i++) {
            path = path.failed(result, PathHistory.Contrast.PEER_PASSED, load, NOW);
        }
        return path;
    }

    /** Returns the number of failures until the report; 0 if 100 are not enough. */
    private static int failuresUntilBlocked(PathHistory start, PathReport.Blocked result, LinkLoad load) {
        return IntStream.rangeClosed(1, 100)
                .filter(times -> fail(start, times, result, load).blocked().isPresent())
                .findFirst()
                .orElse(0);
    }

    @Test
    void timeoutsNeedALongerRunThanRejections() {
        assertEquals(3, failuresUntilBlocked(PathHistory.UNCHECKED, REJECTION, LinkLoad.UNKNOWN));
        assertEquals(8, failuresUntilBlocked(PathHistory.UNCHECKED, SILENCE, LinkLoad.UNKNOWN));
    }

    @Test
    void pathThatHasLostChecksByChanceNeedsMoreTimeouts() {
        PathHistory lossy =
                fail(PathHistory.UNCHECKED, 2, SILENCE, LinkLoad.UNKNOWN).accepted(0, 1, 1500, NOW);
        assertEquals(24, failuresUntilBlocked(lossy, SILENCE, LinkLoad.UNKNOWN));
        assertEquals(0, failuresUntilBlocked(lossy, SILENCE, load(50_000, 50_000)));
    }

    @Test
    void timeoutsCountOnABusyLinkButNotDuringASurge() {
        assertEquals(8, failuresUntilBlocked(PathHistory.UNCHECKED, SILENCE, load(50_000, 60_000)));
        assertEquals(0, failuresUntilBlocked(PathHistory.UNCHECKED, SILENCE, load(100, 50_000)));
        assertEquals(3, failuresUntilBlocked(PathHistory.UNCHECKED, REJECTION, load(100, 50_000)));
    }

    @Test
    void onlyFailuresAfterAPeersPassConfirm() {
        PathHistory path = PathHistory.UNCHECKED;
        for (int i = 0; i < 30; i++) {
            path = path.failed(REJECTION, PathHistory.Contrast.HEALTHY, LinkLoad.UNKNOWN, NOW);
        }
        assertFalse(fail(path, 1, REJECTION, LinkLoad.UNKNOWN).isConfirmed());
        assertTrue(fail(path, 2, REJECTION, LinkLoad.UNKNOWN).isConfirmed());
    }

    @Test
    void passNeedsEveryRoute() {
        PathHistory first = PathHistory.UNCHECKED.accepted(0, 2, 1500, NOW);
        assertEquals(List.of(1, 0), List.of(first.route(), first.passes()));
        PathHistory both = first.accepted(1, 2, 1500, NOW);
        assertEquals(List.of(0, 1), List.of(both.route(), both.passes()));
    }
}
