package io.quorumlb.node.core.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.testing.SeededTest;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/** No command changes how a pool is served without making the node compute that pool again. */
class ChangedPoolsTest {
    private static final int COMMANDS = 600;
    private static final MonotonicTime NOW = new MonotonicTime(0);

    @SeededTest(50)
    void otherPoolsAreServedAsBefore(long seed) {
        var commands = new RandomCommands(seed);
        ReconcileInputs inputs = SwitchIntents.inputs(
                new StepContext(NodeState.initial(ClusterFixture.settings(ClusterFixture.N1, 1), NOW), NOW));
        for (int i = 0; i < COMMANDS; i++) {
            ReconcileInputs before = inputs;
            Command command = commands.next(before.cluster());
            inputs = before.withCluster(
                    StateMachine.apply(before.cluster(), command).state());
            Optional<SortedSet<Integer>> changed = inputs.changedPools(before);
            for (int pool : inputs.cluster().model().pools().keySet()) {
                if (changed.isPresent() && !changed.get().contains(pool)) {
                    assertEquals(served(before, pool), served(inputs, pool), command::toString);
                }
            }
        }
    }

    private static Optional<ServedPool> served(ReconcileInputs inputs, int pool) {
        return inputs.cluster()
                .generation(pool)
                .map(generation -> BuiltTable.of(generation).withDeleted(inputs.cluster()))
                .map(table -> ServedPools.of(
                        inputs.cluster(), inputs.memberMacs(), table, Optional.empty(), new TreeMap<>()));
    }
}
