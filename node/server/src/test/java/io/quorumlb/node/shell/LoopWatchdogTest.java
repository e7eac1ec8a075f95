package io.quorumlb.node.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoopWatchdogTest {
    private Thread.State state = Thread.State.WAITING;
    private boolean leads = true;
    private int transfers;
    private long nanos;
    private final LoopWatchdog watchdog = new LoopWatchdog(() -> state, () -> {
        transfers += leads ? 1 : 0;
        return CompletableFuture.completedFuture(leads);
    });

    private void run(int ticks, int millisEach) {
        for (int i = 0; i < ticks; i++) {
            nanos += Duration.ofMillis(millisEach).toNanos();
            watchdog.check(nanos);
        }
    }

    @ParameterizedTest
    @CsvSource({"BLOCKED, 8", "RUNNABLE, 20"})
    void hungLeaderStepsDownButNotForEver(Thread.State hung, int ticks) {
        state = hung;
        run(ticks, 250);
        assertEquals(0, transfers);
        run(1, 250);
        assertEquals(1, transfers);
        run(100, 250);
        assertEquals(3, transfers);
    }

    @Test
    void hungFollowerStepsDownAsSoonAsItIsElected() {
        leads = false;
        run(100, 250);
        leads = true;
        run(1, 250);
        assertEquals(1, transfers);
    }

    @Test
    void neitherSlowStepsNorPausesAreAHang() {
        for (int step = 0; step < 10; step++) {
            watchdog.onStep();
            run(6, 250);
            run(3, 60_000);
        }
        assertEquals(0, transfers);
    }
}
