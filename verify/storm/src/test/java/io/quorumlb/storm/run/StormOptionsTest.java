package io.quorumlb.storm.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Mode;
import io.quorumlb.storm.run.plan.Planner;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StormOptionsTest {
    private static StormOptions parse(String line) {
        return StormOptions.parse(line.isEmpty() ? List.of() : List.of(line.split(" ", -1)), Layout.FLAT, 99);
    }

    @Test
    void defaultsAreTenMinutesOfTheSeedsModes() {
        assertEquals(
                Planner.plan(99, Layout.FLAT, Layout.FLAT.defaultModes(99), Duration.ofMinutes(10)),
                parse("").plan());
    }

    @Test
    void planMayBeForAnotherLayout() {
        StormOptions options = parse("--seed 5 --minutes 2 --layout bgp --modes source-nat --plan");
        assertTrue(options.planOnly());
        assertEquals(Planner.plan(5, Layout.BGP, List.of(Mode.SOURCE_NAT), Duration.ofMinutes(2)), options.plan());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --seed         | --seed needs a value
            --seed x       | --seed is 'x', must be a whole number from 0
            --minutes 0    | --minutes is '0', must be a whole number from 1 to 120
            --modes proxy | --modes is 'proxy', must be one of nat, source_nat, direct, tunnel, single_primary, affinity, least_connections, node_servers
            --modes nat    | the flat layout does not support the mode nat
            --layout bgp   | the lab has the flat layout; recreate it: make down up LAYOUT=bgp
            5              | unknown option '5'
            """)
    void badArgumentIsExplained(String line, String message) {
        assertEquals(
                message,
                assertThrows(IllegalArgumentException.class, () -> parse(line)).getMessage());
    }
}
