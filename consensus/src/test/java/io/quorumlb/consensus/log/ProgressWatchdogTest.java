package io.quorumlb.consensus.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.log.ProgressWatchdog.Activity;
import io.quorumlb.consensus.log.ProgressWatchdog.Part;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProgressWatchdogTest {
    private final List<String> stalls = new ArrayList<>();
    private final List<String> restarts = new ArrayList<>();
    private final ProgressWatchdog watchdog = new ProgressWatchdog(stalls::add, restarts::add);
    private long nanos;

    private void run(int seconds, int tickMillis, Map<Part, Long> pending, Activity activity) {
        for (int millis = 0; millis < seconds * 1000; millis += tickMillis) {
            nanos += Duration.ofMillis(tickMillis).toNanos();
            watchdog.check(nanos, pending, () -> activity);
        }
    }

    @ParameterizedTest
    @CsvSource({"APPLIER, BLOCKED, 6", "WRITER, BLOCKED, 6", "LOCK, BLOCKED, 12", "APPLIER, RUNNING, 120"})
    void hangIsReportedAndThenRestartsOnce(Part part, Activity activity, int seconds) {
        run(seconds, 250, Map.of(part, 7L), activity);
        assertEquals(1, stalls.size());
        assertEquals(List.of(), restarts);
        run(1, 250, Map.of(part, 7L), activity);
        assertEquals(1, restarts.size());
    }

    @ParameterizedTest
    @CsvSource({"WRITER, DISK", "LOCK, DISK", "COMMITTER, BLOCKED", "COMMITTER, RUNNING"})
    void stallOfTheDiskOrOfOtherNodesIsOnlyReported(Part part, Activity activity) {
        run(600, 250, Map.of(part, 7L), activity);
        run(1, 250, Map.of(), activity);
        assertEquals(List.of(false, true), stalls.stream().map(String::isEmpty).toList());
        assertEquals(List.of(), restarts);
    }

    @Test
    void slowProgressIsNoStall() {
        for (long index = 0; index < 100; index++) {
            run(3, 250, Map.of(Part.APPLIER, index), Activity.RUNNING);
        }
        assertEquals(List.of(), stalls);
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 60_000})
    void timeInWhichTheProcessHardlyRunsDoesNotCount(int tickMillis) {
        run(600, tickMillis, Map.of(Part.APPLIER, 7L), Activity.BLOCKED);
        assertEquals(List.of(), stalls);
    }
}
