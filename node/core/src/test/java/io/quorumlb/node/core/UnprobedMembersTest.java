package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.BE1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The monitor type {@code none}. */
class UnprobedMembersTest {
    private static final Duration LONG = Duration.ofSeconds(10);

    private final SimCluster cluster = SimCluster.converged();

    private boolean serves(int member) {
        return cluster.log.state().generation(WEB).orElseThrow().serves(member);
    }

    private void respondsToArp(int member) {
        cluster.nodes()
                .forEach(node ->
                        node.hosts.put(ClusterFixture.key(member).address(), List.of(ClusterFixture.mac(member))));
    }

    @Test
    void memberIsUpWithoutProbesWhileItsAddressResolves() {
        IntStream.rangeClosed(1, 4).forEach(this::respondsToArp);
        cluster.answers(BE1, false);
        cluster.until(() -> !serves(BE1), LONG);
        cluster.log.operator(Command.setPoolMonitor(
                "web",
                TestObjects.monitor(new MonitorCheck.None(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3)));
        cluster.until(() -> serves(BE1), LONG);
        cluster.forget();

        cluster.log.operator(ClusterFixture.createMember("absent", "p2", MemberKey.parse("10.20.0.77:8080")));
        cluster.run(LONG);
        assertFalse(serves(5));
        cluster.nodes()
                .forEach(node -> node.hosts.remove(ClusterFixture.key(BE1).address()));
        cluster.until(() -> !serves(BE1), LONG);
        respondsToArp(BE1);
        cluster.until(() -> serves(BE1), LONG);

        assertEquals(List.of(), cluster.node(N2).wanted(NodeEffect.Probe.class));
    }
}
