package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the connection guarantee through all planned changes and one node fault at a time. */
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ConnectionsTest {
    private static final Workload CONNECTIONS = new Workload(Profile.CONNECTIONS);

    @Test
    void establishedConnectionsSurviveInOneWorld() {
        RunSummary.require(CONNECTIONS.seeds(3, 1));
    }

    /** The seeds cover the three forwarding modes, owned and routed VIPs, client affinity and a shared member port. */
    @Test
    @Tag("slow")
    void establishedConnectionsSurvive() {
        RunSummary summary = RunSummary.require(CONNECTIONS.seeds(3, 2, 3, 5, 9, 14));
        for (Measure rare : List.of(
                Measure.AFFINITY,
                Measure.AFFINITY_LEASE,
                Measure.MOVED_WHILE_YOUNG,
                Measure.NOT_COPIED,
                Measure.RESET_BY_PROBE)) {
            assertTrue(summary.checked(rare) > 0, () -> "these seeds have no " + rare);
        }
    }

    @Test
    @Tag("long")
    void establishedConnectionsSurviveInManyMoreWorlds() {
        RunSummary.require(Stream.concat(CONNECTIONS.from(6, 55, 3), CONNECTIONS.seeds(3, 4, 105, 1798678851759L)));
    }
}
