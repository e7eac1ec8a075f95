package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.BE1;
import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static io.quorumlb.node.core.ClusterFixture.WITHOUT_BE1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Follows a failure from the probes through gossip and the Raft log to the flows of a source NAT pool that drains failed members. */
class FailedMemberClusterTest {
    /** Longer than the release of an unreachable host's connections takes. */
    private static final Duration LONG = Duration.ofSeconds(7);

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void configure() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.ON_FAILURE.to(OnFailure.DRAIN)));
        setHostTimeout(Optional.of(Duration.ofSeconds(2)));
        cluster.until(() -> keeps(BE1), LONG);
    }

    private void setHostTimeout(Optional<Duration> timeout) {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.HOST_TIMEOUT.to(timeout)));
    }

    private boolean keeps(int member) {
        return cluster.node(N2).ovs.flows.values().stream()
                .filter(flow -> flow.key().table() == PipelineTable.KNOWN_MEMBER.id())
                .anyMatch(flow -> FlowCounterKey.of(flow).contains(new FlowCounterKey.Forwarded(1, member)));
    }

    private void respondsToArp(IpAddress address, MacAddress mac) {
        cluster.nodes().forEach(node -> node.hosts.put(address, List.of(mac)));
    }

    private boolean checkedHost() {
        return cluster.node(N2).wanted(NodeEffect.Probe.class).stream()
                .anyMatch(probe -> probe.target().checksHost());
    }

    @Test
    void deadHostLosesNewConnectionsAsFastAsInAResetPoolAndOldOnesWithinFiveSeconds() {
        SimCluster reset = cluster.copy();
        reset.log.operator(new Command.UpdatePool("web", PoolFields.ON_FAILURE.to(OnFailure.RESET)));
        reset.silent(BE1, true);
        cluster.silent(BE1, true);
        Duration out = cluster.until(() -> cluster.verified(WITHOUT_BE1, N1, N2, N3), LONG);
        assertEquals(reset.until(() -> reset.verified(WITHOUT_BE1, N1, N2, N3), LONG), out);
        assertTrue(keeps(BE1));
        Duration released = out.plus(cluster.until(() -> !keeps(BE1), LONG));
        assertTrue(released.toMillis() > 2_500 && released.toMillis() <= 5_500, released::toString);
        assertTrue(checkedHost());
        assertTrue(cluster.nodes().stream()
                .anyMatch(node -> node.logged("to=UNREACHABLE").size() == 1));
    }

    @Test
    void frozenHostKeepsItsConnectionsForThirtySecondsByDefault() {
        setHostTimeout(Optional.empty());
        cluster.silent(BE1, true);
        cluster.run(Duration.ofSeconds(30));
        assertTrue(cluster.verified(WITHOUT_BE1, N2) && keeps(BE1));

        cluster.until(() -> !keeps(BE1), LONG);
    }

    @Test
    void refusingMemberKeepsItsConnectionsAcrossRestartsUntilItsHostDies() {
        cluster.answers(BE1, false);
        cluster.run(LONG);
        assertTrue(cluster.verified(WITHOUT_BE1, N2) && keeps(BE1));
        cluster.restartControllers(N1, N2);
        cluster.answers(BE1, false);
        cluster.log.elect(N2);
        cluster.run(LONG);
        assertTrue(keeps(BE1));
        assertFalse(checkedHost());
        cluster.silent(BE1, true);
        cluster.until(() -> !keeps(BE1), LONG);
    }

    @Test
    void arpReplyKeepsTheConnectionsOfAMemberThatDropsEveryProbe() {
        respondsToArp(ClusterFixture.key(BE1).address(), ClusterFixture.mac(BE1));
        cluster.silent(BE1, true);
        cluster.run(LONG);
        assertTrue(cluster.verified(WITHOUT_BE1, N2) && keeps(BE1));
    }

    @Test
    void oneNodeThatLosesTheHostReleasesNothing() {
        cluster.answers(BE1, false);
        cluster.node(N1).silent.add(BE1);
        cluster.run(LONG);
        assertTrue(keeps(BE1));
        cluster.node(N3).silent.add(BE1);
        cluster.until(() -> !keeps(BE1), LONG);
    }

    @Test
    void routersArpReplyDoesNotCountForAMemberBehindIt() {
        IpAddress router = IpAddress.parse("10.20.0.1");
        Segment segment = cluster.log.state().model().segmentOf(router).orElseThrow();
        cluster.log.operator(new Command.SetSegmentGateways(
                segment.withNetworks(List.of(segment.networks().getFirst().withRouter(Optional.of(router))))));
        cluster.log.operator(ClusterFixture.createMember("far", "p2", MemberKey.parse("198.51.100.7:8080")));
        respondsToArp(router, MacAddress.parse("02:00:00:00:bb:01"));
        int far = 5;
        cluster.answers(far, true);
        cluster.until(
                () -> keeps(far)
                        && cluster.log.state().generation(WEB).orElseThrow().serves(far),
                LONG);
        cluster.silent(far, true);
        cluster.until(() -> !keeps(far), LONG);
    }

    @Test
    void deletedMemberIsProbedUntilItsHostDies() {
        cluster.log.operator(new Command.DeleteMember("web", "be1"));
        cluster.answers(BE1, false);
        cluster.run(LONG);
        assertTrue(cluster.log.state().model().members().find(BE1).isEmpty());
        assertTrue(keeps(BE1));
        cluster.silent(BE1, true);
        cluster.until(() -> !keeps(BE1), LONG);
        cluster.run(Duration.ofSeconds(1));
        cluster.forget();
        cluster.run(Duration.ofSeconds(2));
        assertEquals(List.of(), cluster.node(N2).probesOf(BE1));
        assertFalse(cluster.node(N2).state().probes().containsKey(BE1));
    }
}
