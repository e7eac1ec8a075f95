package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ClusterPorts;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterPortsChoiceTest {
    @Test
    void leaderReplacesCommittedPortsThatDifferFromItsOwn() {
        var cluster = SimCluster.converged();
        var former = new ClusterPorts(List.of(9000));
        cluster.log.operator(new Command.SetClusterPorts(former));
        assertEquals(former, cluster.log.state().nodes().ports());
        cluster.run(Duration.ofSeconds(1));
        assertEquals(ClusterPorts.DEFAULT, cluster.log.state().nodes().ports());
    }
}
