package io.quorumlb.simulation;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks all invariants in worlds with tunnel pools, tunnel fallbacks and accepted overflow. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class TunnelsTest {
    private static final Workload TUNNELS = new Workload(Profile.TUNNELS);

    @Test
    void invariantsHold() {
        RunSummary.require(TUNNELS.seeds(3, 1));
    }

    /** Its server is in a direct pool and a tunnel pool, while a node's gateway address is on another node. */
    @Test
    @Tag("long")
    void relayedRepliesReachTheProbesOfBothPools() {
        RunSummary.require(TUNNELS.seeds(3, 2_000_581, 2_000_629));
    }

    @Test
    @Tag("long")
    void invariantsHoldInMoreWorlds() {
        RunSummary.require(TUNNELS.from(2, 15, 3));
    }
}
