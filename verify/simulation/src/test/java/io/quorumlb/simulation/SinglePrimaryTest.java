package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs worlds in which the primary of a single-primary pool changes under any faults. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SinglePrimaryTest {
    @Test
    void twoMembersNeverReceiveTraffic() {
        requireInvariants(1, 1);
    }

    @Test
    @Tag("long")
    void twoMembersNeverReceiveTrafficInMoreWorlds() {
        requireInvariants(2, 40);
    }

    private static void requireInvariants(long first, int count) {
        assertEquals(
                List.of(),
                SeedRunner.run(
                                first,
                                count,
                                seed -> WorldSettings.withSinglePrimary(seed, seed % 5 == 0 ? 5 : 3),
                                _ -> {})
                        .stream()
                        .filter(result -> result.violation().isPresent())
                        .map(FailureReport::line)
                        .toList());
    }
}
