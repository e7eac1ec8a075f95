package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs plans in which only some of the nodes and servers have jumbo frames. */
@Tag("simulation")
@Tag("slow")
class JumboFramesTest {
    @ParameterizedTest
    @CsvSource({"witness, n2, ''", "dedicated, n3, ''", "direct, n2 n3, ''", "'', n2 n3, 20 controller-restart n1 for 1"
    })
    void trafficLeavesANodeThatLacksTheMtuOfTheServers(String layout, String nodes, String disturbance) {
        assertHolds(
                layout,
                jumbo(nodes),
                "1 jumbo-servers for 45",
                "16 expect-only-jumbo-nodes for 29",
                "44 expect-finding n1 link-mtu",
                disturbance);
    }

    @ParameterizedTest
    @CsvSource({
        "'', all, 1 jumbo-servers for 45, none",
        "'', n2 n3, 20 controller-restart n1 for 1, none",
        "direct, n3, '', none",
        "'', '', 1 jumbo-servers for 45, mtu-mismatch"
    })
    void nothingMovesWithoutAGain(String layout, String nodes, String other, String finding) {
        assertHolds(layout, jumbo(nodes), other, "1 expect-no-move for 44", "44 expect-finding n1 " + finding);
    }

    private static String jumbo(String nodes) {
        return nodes.replaceAll("\\S+", "1 jumbo-nodes $0 for 45;");
    }

    private static void assertHolds(String layout, String... steps) {
        String plan = ("seed 1 nodes 3 " + layout + ";" + String.join(";", steps))
                .replaceAll("(; *)+", "; ")
                .replaceAll("; $", "");
        Simulation.Result result = Simulation.run(RunPlan.parse(plan));
        assertTrue(result.violation().isEmpty(), result::report);
    }
}
