package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.VIP;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static io.quorumlb.ovs.connection.SweepRules.Relevance.CURRENT;
import static io.quorumlb.ovs.connection.SweepRules.Relevance.IGNORED;
import static io.quorumlb.ovs.connection.SweepRules.Relevance.OBSOLETE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.install.NodeSweepRules;
import io.quorumlb.node.core.raft.state.LogState;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.connection.ConnectionEntry;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NodeSweepRulesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final SimCluster cluster = SimCluster.converged();
    private Optional<NodeSweepRules> last = Optional.empty();

    @Test
    void entryIsObsoleteOnlyOnceTheNodeKnowsThatItsHandoverHasEnded() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.TCP_IDLE_TIMEOUT.to(TIMEOUT)));
        cluster.run(Duration.ofSeconds(1));
        NodeState before = state();
        assertFalse(rules(before).tracking());
        assertEquals(TIMEOUT, rules(before).tcpIdleTimeout(WEB));
        ConnectionEntry entry = entry(before.cluster().handovers().lastEpoch() + 1);
        assertEquals(IGNORED, rules(before).relevance(entry), "not applied yet");

        cluster.admin("be1", AdminState.DRAINED);
        cluster.run(Duration.ofSeconds(2));
        assertTrue(rules(state()).tracking());
        assertEquals(CURRENT, rules(state()).relevance(entry));
        assertEquals(IGNORED, rules(with(before, state().log())).relevance(entry), "not installed yet");

        cluster.until(() -> !rules(state()).tracking(), Duration.ofSeconds(30));
        assertEquals(OBSOLETE, rules(state()).relevance(entry));
        LogState log = state().log();
        assertEquals(
                IGNORED,
                rules(with(state(), log.with(LogState.Barrier.NEEDED, cluster.now())))
                        .relevance(entry),
                "paused");
        assertEquals(
                IGNORED,
                rules(with(state(), log.with(new Leadership.Searching(9), cluster.now())))
                        .relevance(entry),
                "cut off");
    }

    private NodeState state() {
        return cluster.node(N2).state();
    }

    private NodeSweepRules rules(NodeState state) {
        last = NodeSweepRules.of(state, last);
        return last.orElseThrow();
    }

    private static NodeState with(NodeState state, LogState log) {
        var step = new StepContext(state, state.steppedAt());
        step.setLog(log);
        return step.state();
    }

    private ConnectionEntry entry(int epoch) {
        long label = (long) epoch << ConnectionEntry.DETAIL_OFFSET
                | WEB << ConnectionEntry.POOL_OFFSET
                | state().cluster().model().listenersReaching(WEB).getFirst().id();
        return new ConnectionEntry(
                Protocol.TCP, IpAddress.parse("192.0.2.1"), 40_000, VIP, 80, ConnectionEntry.ESTABLISHED | 1, 0, label);
    }
}
