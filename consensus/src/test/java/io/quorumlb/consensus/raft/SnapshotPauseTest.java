package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotPauseTest {
    private static final Duration NEVER = Duration.ofDays(1);
    private static final Duration MOMENT = Duration.ofMillis(50);

    private final LifeCycle cycle = new LifeCycle("state machine");

    @BeforeEach
    void receiveTheFirstSnapshot() {
        cycle.transition(LifeCycle.State.STARTING);
        cycle.transition(LifeCycle.State.RUNNING);
        SnapshotPause.begin(cycle, () -> true, NEVER);
    }

    @Test
    void secondSnapshotWaitsUntilRatisHasReloadedTheFirst() throws InterruptedException {
        var reloaded = new AtomicBoolean();
        Thread second = Thread.ofPlatform().daemon().start(() -> SnapshotPause.begin(cycle, reloaded::get, NEVER));
        assertFalse(second.join(MOMENT));
        cycle.transition(LifeCycle.State.STARTING);
        assertFalse(second.join(MOMENT));
        cycle.transition(LifeCycle.State.RUNNING);
        assertFalse(second.join(MOMENT));

        reloaded.set(true);
        second.join();
        assertEquals(LifeCycle.State.PAUSED, cycle.getCurrentState());
    }

    @Test
    void snapshotThatIsNeverLoadedDoesNotBlockTheNext() {
        SnapshotPause.begin(cycle, () -> true, MOMENT);
        assertEquals(LifeCycle.State.PAUSED, cycle.getCurrentState());
    }
}
