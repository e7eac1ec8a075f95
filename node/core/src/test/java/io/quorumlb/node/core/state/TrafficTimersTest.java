package io.quorumlb.node.core.state;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.FailoverTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TrafficTimersTest {
    @Test
    void everySettingKeepsTheTimersInOrderAndIsMetUnderTraffic() {
        for (long millis = FailoverTime.MIN.toMillis(); millis <= FailoverTime.MAX.toMillis(); millis++) {
            var timers = new TrafficTimers(FailoverTime.ofMillis((int) millis));
            timers.assertOrder();
            Duration latest = timers.heartbeat(true).plus(timers.overdue()).plus(timers.deadWindow());
            assertTrue(latest.toMillis() <= millis, timers::toString);
        }
    }
}
