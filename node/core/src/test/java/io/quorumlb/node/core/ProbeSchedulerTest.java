package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ProbeSchedulerTest {
    private static final long PERIOD = ClusterFixture.MONITOR.interval().toNanos();

    private final SimCluster cluster = SimCluster.started();
    private final NodeDriver n1 = cluster.node(ClusterFixture.N1);

    @Test
    void nothingIsProbedBeforeTheNodeKnowsItsAddresses() {
        n1.muted.add(NodeEffect.ReadNetwork.class);
        ClusterFixture.configure(cluster.log);
        cluster.run(Duration.ofSeconds(3));
        assertEquals(List.of(), n1.wanted(NodeEffect.Probe.class));
    }

    @Test
    void nothingIsProbedThroughASwitchThatDoesNotCarryTheProbes() {
        ClusterFixture.configure(cluster.log);
        // Without a leader the node does not know whether what it has of the log is current, and installs nothing.
        cluster.run(Duration.ofSeconds(5));
        assertEquals(List.of(), n1.wanted(NodeEffect.Probe.class));
    }

    @Test
    void eachMemberIsProbedFromTheAddressInItsSegmentAsSoonAsTheSwitchCarriesIt() {
        serve();
        List<ProbeTarget> targets = n1.wanted(NodeEffect.Probe.class).stream()
                .map(NodeEffect.Probe::target)
                .toList();
        assertEquals(
                List.of(1, 2, 3, 4), targets.stream().map(ProbeTarget::memberId).toList());
        assertEquals(ClusterFixture.key(2), targets.get(1).key());
        assertEquals(Ipv4Address.parse("10.20.0.11"), targets.get(0).source());
        assertEquals(Ipv4Address.parse("10.30.0.11"), targets.get(1).source());
    }

    private void runWithoutTimerSlack(Duration time) {
        Duration tick = Duration.ofMillis(20);
        for (long step = 0; step < time.dividedBy(tick); step++) {
            cluster.tick(tick);
        }
    }

    @Test
    void laterProbesStartOnAGridThatALateStepDoesNotShift() {
        serve();
        runWithoutTimerSlack(Duration.ofSeconds(3));
        MonotonicTime before = n1.probesOf(ClusterFixture.BE1).getLast();
        cluster.tick(Duration.ofMillis(930));
        runWithoutTimerSlack(Duration.ofSeconds(3));
        List<MonotonicTime> starts = n1.probesOf(ClusterFixture.BE1);
        long shift = Math.floorMod(starts.getLast().since(before).toNanos(), PERIOD);
        assertTrue(Math.min(shift, PERIOD - shift) <= 20_000_000, "the phase stays, shifted by ns " + shift);
        for (int i = 2; i < starts.size(); i++) {
            Duration gap = starts.get(i).since(starts.get(i - 1));
            assertTrue(gap.toMillis() <= 1930, "late by the late step at most: " + gap);
        }
    }

    @Test
    void nodesProbeAMemberAtDifferentPhases() {
        serve();
        cluster.run(Duration.ofSeconds(3));
        List<Long> phases = ClusterFixture.NODES.stream()
                .map(id -> Math.floorMod(
                        cluster.node(id).probesOf(ClusterFixture.BE1).getLast().nanos(), PERIOD))
                .distinct()
                .toList();
        assertEquals(3, phases.size(), phases::toString);
    }

    @Test
    void oneProbePerMemberIsInFlightAndALostOneIsGivenUp() {
        n1.muted.add(NodeEffect.Probe.class);
        serve();
        cluster.run(Duration.ofMillis(2400));
        assertEquals(1, n1.probesOf(ClusterFixture.BE1).size(), "timeout plus grace have not passed");
        cluster.run(Duration.ofMillis(1400));
        assertEquals(2, n1.probesOf(ClusterFixture.BE1).size());
    }

    @Test
    void aMemberIsUnknownUntilEnoughProbesAgree() {
        serve();
        cluster.tick(Duration.ofMillis(20));
        assertEquals(1, n1.probesOf(ClusterFixture.BE1).size());
        assertEquals(
                List.of(), new Observations(n1.state(), cluster.now()).own(), "one success of rise 2 says nothing");
        cluster.run(Duration.ofSeconds(2));
        assertEquals(4, healths(ClusterFixture.N1, Health.UP));
        assertEquals(
                1,
                n1.logged("member=be1 address=10.20.0.2:8080 from=UNKNOWN to=UP")
                        .size());
    }

    @Test
    void aResultForADeletedMemberIsIgnored() {
        n1.deliver(new NodeEvent.ProbeFinished(77, 1, new ProbeResult(true, "200 in 2 ms")));
        cluster.run(Duration.ofSeconds(1));
        assertNotEquals(List.of(), n1.wanted(NodeEffect.Gossip.class));
        assertEquals(List.of(), new Observations(n1.state(), cluster.now()).all());
    }

    @Test
    void nodeThatCannotProbeReportsItsOwnErrorAndNoMemberHealth() {
        serve();
        cluster.run(Duration.ofSeconds(3));
        cluster.forget();
        n1.error = Optional.of("too many open files");
        cluster.run(Duration.ofSeconds(10));
        assertTrue(n1.probesOf(ClusterFixture.BE1).size() >= 9, "it goes on trying in its rhythm");
        assertEquals(List.of(), n1.logged("from=UP"));
        assertEquals(0, healths(ClusterFixture.N1, Health.DOWN));
        assertEquals(List.of(), fresh(ClusterFixture.N1), "what was seen before grows old");
        assertEquals(4, fresh(ClusterFixture.N2).size());
        String message = "this node cannot send probes because of a local error: too many open files";
        assertEquals(List.of(message), n1.logged("cannot send probes"), "once");
        assertEquals(List.of(message), n1.report().problems());
        assertEquals(
                List.of(Condition.ofNode(ClusterFixture.N1.value(), FindingCode.CANNOT_ASK, message)),
                StateFindings.of(n1.state(), cluster.now()).stream()
                        .filter(finding -> finding.code() == FindingCode.CANNOT_ASK)
                        .toList());
        n1.error = Optional.empty();
        cluster.run(Duration.ofSeconds(3));
        assertEquals(4, fresh(ClusterFixture.N1).size());
        cluster.run(Duration.ofSeconds(60));
        assertEquals(List.of(), n1.report().problems());
    }

    @Test
    void pastReasonDoesNotHideThePresentOne() {
        serve();
        n1.error = Optional.of("too many open files");
        cluster.run(Duration.ofSeconds(2));
        n1.error = Optional.of("internal error");
        cluster.run(Duration.ofSeconds(17));
        assertEquals(
                List.of("this node cannot send probes because of a local error: internal error"),
                n1.report().problems());
    }

    private List<Observation> fresh(NodeId observer) {
        return new Observations(cluster.node(observer).state(), cluster.now())
                .own().stream()
                        .filter(seen -> seen.age().compareTo(Verdicts.freshFor(ClusterFixture.MONITOR)) <= 0)
                        .toList();
    }

    /** Configures the site and runs it until the first probe. */
    private void serve() {
        ClusterFixture.configure(cluster.log);
        cluster.log.elect(ClusterFixture.N1);
        cluster.until(() -> !n1.wanted(NodeEffect.Probe.class).isEmpty(), Duration.ofSeconds(2));
    }

    private long healths(NodeId observer, Health health) {
        return new Observations(cluster.node(observer).state(), cluster.now())
                .all().stream()
                        .filter(seen -> seen.observer().equals(observer) && seen.health() == health)
                        .count();
    }
}
