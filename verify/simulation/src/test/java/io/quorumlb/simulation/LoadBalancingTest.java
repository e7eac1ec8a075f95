package io.quorumlb.simulation;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LoadBalancingTest {
    @Test
    void leastConnectionsEvensOutASlowMemberAndRests() {
        new LoadScenario(Simulation.converged(WorldSettings.of(1, 3, Trait.LEAST_CONNECTIONS))).run();
    }
}
