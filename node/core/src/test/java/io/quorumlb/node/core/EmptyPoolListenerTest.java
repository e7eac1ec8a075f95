package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.pipeline.Pipeline;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A pool without members has no generation, but the flows of its listeners still follow the configuration. */
@Tag("slow")
class EmptyPoolListenerTest {
    private static final Ipv4Address VIP = Ipv4Address.parse("10.99.0.77");

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void createEmptyPool() {
        write(new Command.CreatePool(TestObjects.pool(0, "empty", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
    }

    private void write(Command command) {
        cluster.log.operator(command);
        cluster.run(Duration.ofMillis(300));
    }

    private void createListener(String pool) {
        write(new Command.CreateListener(pool, TestObjects.listener(0, "later", VIP, Protocol.TCP, 81, 0)));
    }

    private SortedMap<FlowKey, Flow> flows() {
        return new TreeMap<>(cluster.node(ClusterFixture.N2).ovs.flows);
    }

    private void assertSwitchesHoldOnlyTheDesiredFlows() {
        for (NodeDriver node : cluster.nodes()) {
            SortedMap<FlowKey, Flow> desired = new TreeMap<>();
            Pipeline.flows(node.state().datapath().verified().orElseThrow())
                    .forEach(flow -> desired.put(flow.key(), flow));
            assertEquals(desired, node.ovs.flows);
        }
    }

    @Test
    void deletedListenerLeavesNoFlow() {
        SortedMap<FlowKey, Flow> before = flows();
        createListener("empty");
        assertNotEquals(before, flows());
        write(new Command.DeleteListener("later"));
        assertEquals(before, flows());
    }

    @Test
    void listenerCanBeCreatedAgain() {
        createListener("empty");
        write(new Command.DeleteListener("later"));
        createListener("empty");
        assertSwitchesHoldOnlyTheDesiredFlows();
    }

    @Test
    void listenerCanMoveToAServingPoolWhileAControllerRestarts() {
        createListener("empty");
        cluster.restartControllers(ClusterFixture.N2);
        cluster.log.operator(new Command.DeleteListener("later"));
        createListener("web");
        cluster.run(Duration.ofSeconds(3));
        assertSwitchesHoldOnlyTheDesiredFlows();
    }
}
