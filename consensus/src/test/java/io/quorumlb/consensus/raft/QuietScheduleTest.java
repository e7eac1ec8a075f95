package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuietScheduleTest {
    private static final int TICKS_PER_PERIOD = 24;

    private final QuietSchedule schedule = new QuietSchedule();
    private long nanos;

    private long runs(int periods, int input, boolean settled) {
        return IntStream.range(0, periods * TICKS_PER_PERIOD)
                .filter(_ -> {
                    nanos += QuietSchedule.PERIOD.toNanos() / TICKS_PER_PERIOD;
                    return schedule.isDue(List.of(input), settled, nanos);
                })
                .count();
    }

    @Test
    void checkRunsOncePerPeriodUntilAnInputChanges() {
        assertEquals(TICKS_PER_PERIOD, runs(1, 1, true));
        assertEquals(10, runs(10, 1, true));
        assertEquals(TICKS_PER_PERIOD, runs(1, 2, true));
    }

    @Test
    void unsettledCheckAlwaysRuns() {
        assertEquals(10 * TICKS_PER_PERIOD, runs(10, 1, false));
    }
}
