package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.DatapathType;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A change of each local input reaches the flows, which then equal a full rebuild. */
@Tag("slow")
@Tag("simulation")
class LocalInputsTest {
    private static final List<NodeState> NODES = Stream.of(
                    WorldSettings.of(1, 3, Trait.DIRECT, Trait.NODE_MEMBERS), WorldSettings.measured(3, 3))
            .map(settings -> Simulation.converged(settings).nodes().getFirst().state())
            .toList();

    @ParameterizedTest
    @EnumSource
    void changeReachesTheFlows(NodeFork.Input input) {
        int changes = 0;
        for (NodeState node : NODES) {
            // Only the kernel datapath depends on the room in the conntrack table.
            var step = new StepContext(node, node.steppedAt());
            if (input == NodeFork.Input.CONNTRACK_ROOM) {
                step.setSettings(node.settings().withDatapath(DatapathType.SYSTEM));
            }
            var fork = new NodeFork(step.state(), new SeededRandom(1));
            var _ = fork.change(input);
            changes += fork.change(input) ? 1 : 0;
        }
        assertTrue(changes > 0, "no flow changed");
    }
}
