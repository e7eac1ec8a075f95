package io.quorumlb.simulation;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs source NAT worlds with least connections and connection limits. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LoadBalancingTest {
    private static final Workload ANY = new Workload(Profile.ANY, ClientKind.LOAD);

    @Test
    void invariantsHoldUnderAnyFaults() {
        RunSummary.require(ANY.from(1, 1, 3));
    }

    @Test
    @Tag("long")
    void connectionsSurviveAdjustments() {
        RunSummary.require(new Workload(Profile.CONNECTIONS, ClientKind.LOAD).from(1, 4, 3));
    }

    @Test
    @Tag("long")
    void invariantsHoldInMoreWorlds() {
        RunSummary.require(LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> ANY.run(seed, seed % 4 == 0 ? 5 : 3))
                .filter(run -> run.obstacle().isEmpty())
                .skip(1)
                .limit(12));
    }

    @Test
    @Tag("long")
    void invariantsHoldWithAWitness() {
        RunSummary.require(new Workload(Profile.WITNESS, ClientKind.LOAD).from(1, 3, 3));
    }
}
