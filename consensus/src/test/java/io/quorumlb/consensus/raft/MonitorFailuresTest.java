package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MonitorFailuresTest {
    @Test
    void onlyAnUnbrokenSeriesOfFailuresLasts() {
        long limit = MonitorFailures.TOLERATED.toNanos();
        var failures = new MonitorFailures();
        assertFalse(failures.onFailure(0));
        assertFalse(failures.onFailure(limit));

        failures.onSuccess();
        assertFalse(failures.onFailure(2 * limit));
        assertTrue(failures.onFailure(3 * limit + 1));
    }
}
