package io.quorumlb.simulation;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs worlds in which the last node is a witness. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class WitnessWorldsTest {
    private static final Workload WITNESS = new Workload(Profile.WITNESS);

    @Test
    void invariantsHoldWithTwoForwarders() {
        RunSummary.require(WITNESS.from(1, 4, 3));
    }

    @Test
    @Tag("long")
    void invariantsHoldInMoreWorlds() {
        RunSummary.require(Stream.concat(WITNESS.from(5, 60, 3), WITNESS.from(1, 10, 5)));
    }
}
