package io.quorumlb.simulation;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes of health reach the switches under steady writes to a slow log. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class WriteLoadTest {

    @ParameterizedTest
    @EnumSource(WriteLoad.Target.class)
    void memberLeavesAndReturnsWithinTheBound(WriteLoad.Target target) {
        World world = Simulation.converged(WorldSettings.of(1, 3, Trait.DEDICATED, Trait.NAT));
        new WriteLoad(world, world.operators, target).run();
        var _ = new ConvergenceCheck(world).awaitStable();
        world.operators.requireAll();
    }
}
