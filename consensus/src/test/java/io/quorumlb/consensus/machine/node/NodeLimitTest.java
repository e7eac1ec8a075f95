package io.quorumlb.consensus.machine.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeLimitTest {
    @ParameterizedTest
    @CsvSource({"1, 16", "2, 100"})
    void limitDependsOnTheFeatureLevel(int level, int limit) {
        ClusterState state = TestStates.atLevel(level);
        state = StateMachine.apply(state, new Command.BootstrapCluster(List.of(node(1, VotingRole.VOTER))))
                .state();
        for (int number = 2; number <= 120; number++) {
            state = StateMachine.apply(state, new Command.SetNode(Optional.empty(), node(number, VotingRole.NON_VOTER)))
                    .state();
        }
        assertEquals(limit, state.nodes().members().size());
    }

    private static ClusterNode node(int number, VotingRole role) {
        return new ClusterNode(new NodeId("n" + number), IpAddress.parse("192.0.2." + number), role, "");
    }
}
