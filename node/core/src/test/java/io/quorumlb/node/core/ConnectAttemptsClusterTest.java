package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows a pool's connect attempts from the Raft log to the switches. */
class ConnectAttemptsClusterTest {
    private static final Duration SETTLE = Duration.ofSeconds(2);

    private final SimCluster cluster = SimCluster.converged();

    @Test
    void changeIsInstalledWithoutANewGeneration() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        cluster.run(SETTLE);
        List<ServedPool> before = verified();
        assertEquals(
                List.of(3, 3, 3),
                before.stream().map(ServedPool::connectAttempts).toList());

        cluster.log.operator(new Command.UpdatePool("web", PoolFields.CONNECT_ATTEMPTS.to(1)));
        cluster.run(SETTLE);

        assertEquals(before.stream().map(pool -> pool.withConnectAttempts(1)).toList(), verified());
    }

    private List<ServedPool> verified() {
        return cluster.nodes().stream()
                .map(node ->
                        node.state().datapath().comparison().verifiedPool(WEB).orElseThrow())
                .toList();
    }
}
