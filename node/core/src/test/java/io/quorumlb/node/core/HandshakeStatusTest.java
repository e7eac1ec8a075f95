package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.OwnedVipCluster.MEMBER;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealth.State;
import io.quorumlb.node.core.report.state.HandshakeCounts;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The status of a source NAT service on a node that only hears of its clients' handshakes. */
@Tag("slow")
class HandshakeStatusTest {
    private static final SimCluster SETTLED = settle();

    private final OwnedVipCluster cluster = new OwnedVipCluster(SETTLED.copy());
    private final SimCluster sim = cluster.sim;

    private static SimCluster settle() {
        SimCluster sim = new OwnedVipCluster().sim;
        sim.log.operator(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.run(Duration.ofSeconds(20));
        return sim;
    }

    static NodeEvent observed(Map<Integer, RetryCounts> byMember, Map<Integer, Long> byListener) {
        var totals = new NatStatus.Totals(0, 0, 0, 0, 0, 0, new TreeMap<>(byMember), new TreeMap<>(byListener));
        return new NodeEvent.SourceNatObserved(
                new NatStatus(0, Optional.empty(), new TreeMap<>(), EntryCounts.NONE, totals));
    }

    /** Counts SYNs and SYN-ACKs for every listener on a node. */
    private void count(NodeId node, long opened, long accepted) {
        FakeSwitch ovs = sim.node(node).ovs;
        ovs.flows
                .values()
                .forEach(flow -> FlowCounterKey.of(flow).forEach(key -> {
                    if (key instanceof FlowCounterKey.Opened(int _, int member) && member == MEMBER) {
                        ovs.packets.merge(flow.key(), opened, Long::sum);
                    } else if (key instanceof FlowCounterKey.Accepted) {
                        ovs.packets.merge(flow.key(), accepted, Long::sum);
                    }
                }));
    }

    private void serve(int opened, int accepted, int seconds) {
        for (int second = 0; second < seconds; second++) {
            count(N1, opened, accepted);
            sim.run(Duration.ofSeconds(1));
        }
    }

    private ServiceHealth service() {
        return cluster.service(N2, OF_N1);
    }

    private HandshakeCounts counts() {
        return service().handshakes().orElseThrow();
    }

    @Test
    void serviceWhoseHandshakesFailIsDegradedUntilTheySucceed() {
        assertTrue(counts().areTooFew());
        serve(30, 12, 9);
        assertEquals(State.DEGRADED, service().state());
        serve(30, 12, 12);
        assertEquals(
                List.of("about 60 % of the clients' handshakes fail; see 'lbctl member explain'"),
                service().reasons());

        serve(30, 30, 16);
        assertEquals(State.SERVING, service().state());
    }

    @Test
    void retriedHandshakesHaveTheirShareAndDegradeNothing() {
        for (long second = 1; second <= 12; second++) {
            sim.node(N1).deliver(observed(Map.of(), Map.of(service().listener().id(), 25 * second)));
            serve(100, 100, 1);
        }
        assertEquals(State.SERVING, service().state());
        assertEquals(3 * counts().retried(), counts().atOnce());
    }

    @Test
    void synAcksThatAnotherNodeCountsAreNoFurtherHandshakes() {
        for (int second = 0; second < 12; second++) {
            count(N2, 0, 100);
            serve(100, 100, 1);
        }
        assertEquals(cluster.service(N1, OF_N1).handshakes(), service().handshakes());
        assertEquals(0, counts().failed());
    }

    @Test
    void steadyTrafficCausesNoGossip() {
        serve(100, 100, 10);
        var reports = sim.node(N1).state().paths().handshakes().reports();
        serve(120, 120, 10);
        serve(90, 90, 10);
        assertEquals(reports, sim.node(N1).state().paths().handshakes().reports());

        sim.run(Duration.ofSeconds(35));
        assertEquals(HandshakeCounts.NONE, counts());
    }

    @Test
    void serviceThatFailsOpenIsNotDownWhileItsHandshakesSucceed() {
        sim.log.operator(new Command.SetWhenEmpty(OwnedVipCluster.listener(OF_N1), new EmptyPolicy.FailOpen()));
        sim.answers(MEMBER, false);
        sim.until(() -> service().state() == State.DOWN, OwnedVipCluster.LIMIT);

        serve(100, 100, 5);
        assertEquals(State.DEGRADED, service().state());
        assertEquals(
                "the clients' handshakes succeed nevertheless",
                service().reasons().getLast());

        serve(100, 0, 5);
        assertEquals(State.DOWN, service().state());
    }

    @Test
    void emptyPoolThatDropsIsDownAtOnce() {
        serve(100, 100, 6);
        sim.answers(MEMBER, false);
        for (int tenth = 0; service().serving() > 0; tenth++) {
            assertTrue(tenth < 100);
            count(N1, 10, 10);
            sim.run(Duration.ofMillis(100));
        }
        assertEquals(State.DOWN, service().state());
    }

    @Test
    void failuresOnALostNodeAreForgotten() {
        serve(30, 10, 8);
        assertTrue(counts().areFailing());
        cluster.kill(N1);
        sim.until(() -> counts().equals(HandshakeCounts.NONE), Duration.ofSeconds(5));
    }
}
