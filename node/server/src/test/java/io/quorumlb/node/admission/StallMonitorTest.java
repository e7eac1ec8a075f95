package io.quorumlb.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallMonitorTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an exhausted quota, 100, 5, 0, true",
        "a quota that recovered a second ago, 100, 50, 60, false",
        "ordinary scheduling delays, 45, 200, 0, false",
        "one GC pause, 200, 1, 0, false"
    })
    void onlyLastingStallsCount(String cause, int sleptMillis, int sleeps, int punctualSleeps, boolean starved) {
        var monitor = new StallMonitor(() -> 0);
        for (int i = 0; i < sleeps + punctualSleeps; i++) {
            monitor.record(Duration.ofMillis(i < sleeps ? sleptMillis : 20).toNanos());
        }
        assertEquals(starved, monitor.isStarved(), cause);
    }
}
