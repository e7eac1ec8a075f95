package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.connection.Replication;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The paths on which the switches of a plain nat cluster on dedicated links exchange copies of connections. */
class ReplicationPathsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimCluster sim = SimCluster.converged();

    @BeforeEach
    void replicate() {
        sim.run(SECOND);
    }

    @Test
    void sendsOnOnePathPerPeerAndAcceptsOnAll() {
        assertEquals(List.of(path(N2, "p2"), path(N3, "p2")), replication().receivers());
        assertEquals(
                List.of(path(N2, "p2"), path(N2, "p3"), path(N3, "p2"), path(N3, "p3")),
                replication().senders());
    }

    @Test
    void avoidsASegmentWhoseLinkNothingTests() {
        sim.log.operator(new Command.DeleteMember("web", "be1"));
        sim.log.operator(new Command.DeleteMember("web", "be3"));
        sim.run(SECOND);

        assertEquals(List.of(path(N2, "p3"), path(N3, "p3")), replication().receivers());
    }

    @Test
    void restartedControllerDerivesTheSamePaths() {
        Replication before = replication();

        sim.restartControllers(N1);
        sim.run(Duration.ofSeconds(3));

        assertEquals(before, replication());
        assertEquals(List.of(), sim.node(N1).wanted(NodeEffect.ChangeSwitch.class));
    }

    private Replication replication() {
        return sim.node(N1)
                .state()
                .datapath()
                .verified()
                .orElseThrow()
                .replication()
                .orElseThrow();
    }

    private Replication.Peer path(NodeId to, String segment) {
        return new Replication.Peer(
                ClusterFixture.PORTS.indexOf("x-" + segment) + 1, mac(N1, segment), mac(to, segment));
    }

    private MacAddress mac(NodeId node, String segment) {
        return sim.log.state().ownership().mac(node, segment).orElseThrow();
    }
}
