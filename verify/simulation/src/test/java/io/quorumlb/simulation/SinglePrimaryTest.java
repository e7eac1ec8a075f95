package io.quorumlb.simulation;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs worlds in which the primary of a single-primary pool changes under any faults. */
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SinglePrimaryTest {
    private static final Workload PRIMARY = new Workload(Profile.PRIMARY);

    @Test
    void onlyThePrimaryKeepsConnectionsInOneWorld() {
        RunSummary.require(PRIMARY.seeds(3, 1));
    }

    @Test
    @Tag("slow")
    void onlyThePrimaryKeepsConnections() {
        RunSummary.require(PRIMARY.from(2, 3, 3));
    }

    @Test
    @Tag("long")
    void onlyThePrimaryKeepsConnectionsInMoreWorlds() {
        RunSummary.require(LongStream.rangeClosed(5, 41).mapToObj(seed -> PRIMARY.run(seed, seed % 5 == 0 ? 5 : 3)));
    }
}
