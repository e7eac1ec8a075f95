package io.quorumlb.ovs.sourcenat.retry;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.sourcenat.RetryActions.Route;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecentResponsesTest {
    private final RecentResponses recent = new RecentResponses();

    private static Route to(int member, int port) {
        var asked = new Tuple(IpAddress.parse("192.0.2.1"), IpAddress.parse("192.0.2.2"), Tuple.TCP, 40_000, port);
        return new Route(member, asked, 1, 0);
    }

    @Test
    void refusalConcernsOnePortForAMomentOrUntilItAccepts() {
        recent.onRefused(to(1, 80), 0);

        assertTrue(recent.isRefusing(to(1, 80), MILLISECONDS.toNanos(200)));
        assertFalse(recent.isRefusing(to(1, 80), MILLISECONDS.toNanos(300)));
        assertFalse(recent.isRefusing(to(1, 443), 0));
        assertFalse(recent.isRefusing(to(2, 80), 0));

        recent.onAccepted(to(1, 80), 0, 1);
        assertFalse(recent.isRefusing(to(1, 80), 1));
    }

    @ParameterizedTest
    @CsvSource({"500, 0, 1000", "2000, 0, 2400", "5000, 0, 0", "500, 61000, 0"})
    void slowMemberGetsTwiceItsDelay(long delayMillis, long ageMillis, long patienceMillis) {
        recent.onAccepted(to(1, 80), MILLISECONDS.toNanos(delayMillis), 0);

        assertEquals(MILLISECONDS.toNanos(patienceMillis), recent.patience(to(1, 80), MILLISECONDS.toNanos(ageMillis)));
    }
}
