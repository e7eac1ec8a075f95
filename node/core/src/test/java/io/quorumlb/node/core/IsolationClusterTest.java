package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.BE1;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.MacAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The nodes lose their members' segment and keep their quorum. The pool resets the connections of failed members. */
class IsolationClusterTest {
    private static final List<Integer> MEMBERS = List.of(1, 2, 3, 4);
    private static final Duration DETECTION = Duration.ofSeconds(3);

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void configure() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        cluster.log.operator(
                new Command.UpdatePool("web", PoolFields.HOST_TIMEOUT.to(Optional.of(Duration.ofSeconds(2)))));
        connectNodes();
        cluster.run(DETECTION);
    }

    private void connectNodes() {
        for (NodeDriver peer : cluster.nodes()) {
            var mac = new MacAddress(0x0200_0000_aa00L + peer.self.value().charAt(1));
            peer.report()
                    .gateways()
                    .addresses()
                    .values()
                    .forEach(address -> cluster.nodes().forEach(node -> node.hosts.put(address, List.of(mac))));
        }
    }

    private void isolateFor(Duration time) {
        cluster.nodes().forEach(node -> node.hosts.clear());
        MEMBERS.forEach(member -> cluster.silent(member, true));
        cluster.run(time);
    }

    private PoolGeneration generation() {
        return cluster.log.state().generation(WEB).orElseThrow();
    }

    private boolean keepsAll() {
        return MEMBERS.stream().allMatch(generation()::keepsConnections);
    }

    @Test
    void deadHostLosesItsConnectionsWithTheFirstGeneration() {
        cluster.silent(BE1, true);

        cluster.until(() -> !generation().serves(BE1), DETECTION);

        assertFalse(generation().keepsConnections(BE1));
    }

    @Test
    void allHostsLoseTheirConnectionsWhileThePeersRespond() {
        MEMBERS.forEach(member -> cluster.silent(member, true));

        cluster.until(() -> MEMBERS.stream().noneMatch(generation()::keepsConnections), DETECTION.multipliedBy(2));
    }

    @Test
    void hostThatStaysSilentAfterTheRepairLosesItsConnectionsAfterTheLatePorts() {
        isolateFor(Duration.ofSeconds(10));
        assertEquals(List.of(), generation().eligible());

        connectNodes();
        cluster.run(Duration.ofSeconds(44));
        assertTrue(keepsAll());
        assertTrue(generation().retention().failed().isEmpty(), "UDP flows and client affinity stay too");

        cluster.until(() -> !generation().keepsConnections(BE1), Duration.ofSeconds(6));
    }

    @Test
    void hostThatHasRespondedSinceTheRepairLosesItsConnectionsAtOnce() {
        isolateFor(Duration.ofSeconds(5));
        connectNodes();
        MEMBERS.forEach(member -> cluster.silent(member, false));
        cluster.run(Duration.ofSeconds(5));
        assertEquals(MEMBERS.size(), generation().eligible().size());

        cluster.silent(BE1, true);

        cluster.until(() -> !generation().keepsConnections(BE1), DETECTION);
    }

    @Test
    void serverThatRefusesAfterTheRepairLosesItsConnectionsAtOnce() {
        isolateFor(Duration.ofSeconds(5));
        connectNodes();
        cluster.silent(BE1, false);
        cluster.answers(BE1, false);

        cluster.until(() -> !generation().keepsConnections(BE1), DETECTION);
    }
}
