package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.node.core.gossip.state.VersionedRecord;
import io.quorumlb.node.core.health.state.RecheckBudget;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.TokenBucket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SuspicionHandlerTest {
    private static final Duration TICK = Duration.ofMillis(20);
    private static final Duration FLIP = Duration.ofMillis(100);
    private static final int FALL = 3;

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n2 = cluster.node(ClusterFixture.N2);
    private final NodeDriver n3 = cluster.node(ClusterFixture.N3);

    private Observation own(NodeDriver node) {
        return new Observations(node.state(), cluster.now()).own().getFirst();
    }

    @Test
    void firstFailureIsGossipedAtOnceWithoutChangingTheHealth() {
        n2.answering.remove(ClusterFixture.BE1);
        cluster.until(() -> own(n2).suspicion() == Suspicion.SUSPECT, Duration.ofSeconds(2));
        assertEquals(Health.UP, own(n2).health());
        assertEquals(
                1,
                n2.logged("member=be1 address=10.20.0.2:8080 from=UP to=SUSPECT")
                        .size());
        RecordEntry published = n2.wanted(NodeEffect.Gossip.class)
                .getLast()
                .message()
                .deltas()
                .getFirst()
                .entries()
                .getLast();
        assertEquals(EntryKey.member(ClusterFixture.BE1), published.key());
        assertEquals(
                Suspicion.SUSPECT,
                assertInstanceOf(EntryContent.OfMember.class, published.content())
                        .seen()
                        .suspicion());
        n2.answering.add(ClusterFixture.BE1);
        cluster.until(() -> own(n2).suspicion() == Suspicion.NONE, Duration.ofMillis(500));
        assertEquals(Health.UP, own(n2).health());
    }

    @Test
    void newSuspicionTriggersAnImmediateProbeAndThenFastOnes() {
        n3.muted.add(NodeEffect.Gossip.class);
        cluster.run(Duration.ofMillis(600));
        n2.forget();
        doubt(Suspicion.SUSPECT);
        cluster.run(Duration.ofMillis(700));
        List<MonotonicTime> starts = n2.probesOf(ClusterFixture.BE1);
        assertTrue(starts.size() >= FALL && starts.size() <= FALL + 1, starts::toString);
        assertTrue(starts.get(FALL - 1).since(starts.getFirst()).toMillis() <= 420, starts::toString);
        n2.forget();
        doubt(Suspicion.SUSPECT);
        cluster.run(Duration.ofSeconds(3));
        assertTrue(n2.probesOf(ClusterFixture.BE1).size() <= 4, "the same doubt buys nothing more");
    }

    @Test
    void aLyingObserverCannotMultiplyProbes() {
        n3.muted.add(NodeEffect.Gossip.class);
        cluster.run(Duration.ofSeconds(1));
        n2.forget();
        int seconds = 200;
        for (int i = 1; i <= seconds * 10; i++) {
            doubt(i % 2 == 0 ? Suspicion.NONE : Suspicion.SUSPECT);
            cluster.tick(FLIP);
        }
        int probes = n2.probesOf(ClusterFixture.BE1).size();
        assertTrue(probes <= 2 * seconds + FALL + 1, "in 200 s: " + probes);
        assertTrue(probes > seconds, "some of the doubts were looked into: " + probes);
        assertTrue(n2.probesOf(2).size() <= seconds + 1, "and nothing else is looked at more often");
    }

    @Test
    void aFlappingMemberCannotMultiplyProbes() {
        int seconds = 200;
        for (int i = 0; i < seconds * 10; i++) {
            cluster.answers(ClusterFixture.BE1, i % 3 != 0);
            cluster.tick(FLIP);
        }
        for (NodeDriver node : cluster.nodes()) {
            int probes = node.probesOf(ClusterFixture.BE1).size();
            assertTrue(probes <= 2 * seconds + FALL + 1, node.self + " in 200 s: " + probes);
            assertTrue(node.logged("to=SUSPECT").size() <= seconds / 2, "not said each time");
        }
    }

    @Test
    void inEveryIntervalAtMostFallAndOneProbesAreExtra() {
        for (int i = 0; i < 6000; i++) {
            cluster.answers(ClusterFixture.BE1, i % 7 != 0);
            cluster.tick(TICK);
        }
        List<MonotonicTime> starts = n2.probesOf(ClusterFixture.BE1);
        int most = FALL + 1 + 1 + 1;
        for (int i = most; i < starts.size(); i++) {
            Duration span = starts.get(i).since(starts.get(i - most));
            assertTrue(span.compareTo(Duration.ofMillis(980)) >= 0, "%d probes within %s".formatted(most + 1, span));
        }
    }

    @Test
    void resultsCountInTheOrderOfTheirStart() {
        n2.latency.put(ClusterFixture.BE1, Duration.ofMillis(450));
        cluster.run(Duration.ofSeconds(3));
        // Two failures that come at once, and between their starts a success that takes its time: never three in a row.
        for (int i = 0; i < 200; i++) {
            if (i % 3 == 1) {
                n2.latency.put(ClusterFixture.BE1, Duration.ofMillis(450));
                n2.answering.add(ClusterFixture.BE1);
            } else {
                n2.latency.remove(ClusterFixture.BE1);
                n2.answering.remove(ClusterFixture.BE1);
            }
            int before = n2.probesOf(ClusterFixture.BE1).size();
            cluster.until(() -> n2.probesOf(ClusterFixture.BE1).size() > before, Duration.ofSeconds(3));
            assertEquals(Health.UP, own(n2).health(), "two failures and a success in turn, probe " + i);
        }
    }

    @Test
    void manyMembersThatFailAtOnceDoNotMultiplyProbesWithoutBound() {
        var rechecks = new RecheckBudget(new TokenBucket(cluster.now()), 0);
        int made = 0;
        for (int second = 0; second < 10; second++) {
            for (int i = 0; i < 10_000; i++) {
                MonotonicTime now = cluster.now().plus(Duration.ofMillis(second * 1000L));
                if (rechecks.permits(now)) {
                    rechecks = rechecks.spend(now);
                    made++;
                } else {
                    rechecks = rechecks.skip();
                }
            }
        }
        assertTrue(made <= 200 * 11, "in ten seconds: " + made);
        assertEquals(100_000 - made, rechecks.skipped());
    }

    /** Makes n2 hear a later record of n3 that says this of be1. */
    private void doubt(Suspicion suspicion) {
        PeerRecord held = Optional.ofNullable(n2.state().gossip().peers().get(ClusterFixture.N3))
                .orElseThrow();
        VersionedRecord known = held.content();
        Heartbeat last = held.latest().orElseThrow().heartbeat();
        long version = known.version() + 1;
        var forged = new Observation(
                ClusterFixture.N3,
                ClusterFixture.BE1,
                Health.UP,
                suspicion,
                Duration.ZERO,
                "forged",
                false,
                OptionalInt.empty(),
                false);
        var entry = RecordEntry.own(
                EntryKey.member(ClusterFixture.BE1),
                version,
                new EntryContent.OfMember(forged, ClusterFixture.MONITOR.interval()));
        var beat = new Heartbeat(
                ClusterFixture.N3,
                known.incarnation(),
                last.sequence() + 1,
                version,
                Duration.ZERO,
                last.bounds(),
                last.peers(),
                last.readBackAge(),
                GossipState.PERIOD,
                UnknownBytes.NONE);
        var delta = new RecordDelta(
                ClusterFixture.N3, known.incarnation(), known.version(), version, version, List.of(entry));
        n2.deliver(new NodeEvent.GossipReceived(
                ClusterFixture.N3, new GossipMessage(List.of(beat), List.of(delta), List.of(), List.of())));
    }
}
