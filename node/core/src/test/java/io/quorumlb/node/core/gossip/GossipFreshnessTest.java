package io.quorumlb.node.core.gossip;

import static io.quorumlb.node.core.gossip.GossipNode.INTERVAL;
import static io.quorumlb.node.core.gossip.GossipNode.beat;
import static io.quorumlb.node.core.gossip.GossipNode.member;
import static io.quorumlb.node.core.gossip.GossipNode.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.report.Observations;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node keeps the newest data that it receives and never underestimates its age. */
class GossipFreshnessTest {
    private final GossipNode n1 = new GossipNode();

    @Test
    void aNewerRecordReplacesAnOlderOneAndNeverTheOtherWay() {
        n1.hear(n1.record(ClusterFixture.N2, 1, 7, Duration.ZERO, Health.UP));
        n1.hear(n1.record(ClusterFixture.N2, 1, 6, Duration.ZERO, Health.DOWN));
        assertEquals(Health.UP, n1.healthBy(ClusterFixture.N2), "lower sequence and version");
        n1.hear(n1.record(ClusterFixture.N2, 1, 8, Duration.ZERO, Health.DOWN));
        assertEquals(Health.DOWN, n1.healthBy(ClusterFixture.N2), "higher sequence and version");
        n1.hear(n1.record(ClusterFixture.N2, 2, 2, Duration.ZERO, Health.UP));
        assertEquals(Health.UP, n1.healthBy(ClusterFixture.N2), "higher incarnation");
        n1.hear(n1.record(ClusterFixture.N2, 1, 99, Duration.ZERO, Health.DOWN));
        assertEquals(Health.UP, n1.healthBy(ClusterFixture.N2), "lower incarnation");
    }

    @Test
    void heartbeatRefreshesUnchangedEntries() {
        n1.hear(n1.record(ClusterFixture.N2, 1, 7, Duration.ZERO, Health.UP));
        n1.run(Duration.ofSeconds(2));
        n1.hear(only(beat(ClusterFixture.N2, 1, 8, 7, Duration.ofMillis(10))));
        Duration age = n1.seenBy(ClusterFixture.N2).getFirst().age();
        assertEquals(Duration.ofMillis(40 + 10 + 20), age, "at the observer, on the way, one step here");
        assertEquals(Duration.ofMillis(10 + 20), n1.held(ClusterFixture.N2).age());
    }

    @Test
    void heartbeatOfALaterVersionRefreshesNothingUntilThatVersionArrives() {
        n1.hear(n1.record(ClusterFixture.N2, 1, 7, Duration.ZERO, Health.UP));
        n1.run(Duration.ofSeconds(2));
        n1.hear(only(beat(ClusterFixture.N2, 1, 8, 9, Duration.ZERO)));
        assertTrue(n1.seenBy(ClusterFixture.N2).getFirst().age().compareTo(Duration.ofSeconds(2)) > 0);
        n1.hear(only(
                new RecordDelta(ClusterFixture.N2, 1, 7, 9, 9, List.of(member(ClusterFixture.N2, 2, 9, Health.DOWN)))));
        assertEquals(2, n1.seenBy(ClusterFixture.N2).size());
        n1.seenBy(ClusterFixture.N2).forEach(seen -> assertTrue(seen.age().compareTo(Duration.ofMillis(100)) <= 0));
    }

    @Test
    void betweenTwoPartsOfADeltaNothingIsRefreshed() {
        n1.hear(n1.record(ClusterFixture.N2, 1, 7, Duration.ZERO, Health.UP));
        n1.run(Duration.ofSeconds(2));
        // Member 1 changed at 8 and at 12: only the later change is in the parts.
        n1.hear(new GossipMessage(
                List.of(beat(ClusterFixture.N2, 1, 8, 9, Duration.ZERO)),
                List.of(new RecordDelta(
                        ClusterFixture.N2, 1, 7, 10, 12, List.of(member(ClusterFixture.N2, 2, 10, Health.UP)))),
                List.of(),
                List.of()));
        assertTrue(n1.seenBy(ClusterFixture.N2).getFirst().age().compareTo(Duration.ofSeconds(2)) > 0, "held as of 7");
        n1.hear(new GossipMessage(
                List.of(beat(ClusterFixture.N2, 1, 9, 12, Duration.ZERO)),
                List.of(new RecordDelta(
                        ClusterFixture.N2, 1, 10, 12, 12, List.of(member(ClusterFixture.N2, 1, 12, Health.DOWN)))),
                List.of(),
                List.of()));
        assertEquals(Health.DOWN, n1.healthBy(ClusterFixture.N2));
        assertTrue(n1.seenBy(ClusterFixture.N2).getFirst().age().compareTo(Duration.ofMillis(100)) <= 0);
    }

    @Test
    void duplicateHeartbeatRefreshesNothing() {
        n1.hear(n1.record(ClusterFixture.N2, 1, 7, Duration.ofMillis(100), Health.UP));
        n1.run(Duration.ofMillis(600));
        n1.hear(ClusterFixture.N3, only(beat(ClusterFixture.N2, 1, 7, 7, Duration.ofMillis(10))));
        assertEquals(
                Duration.ofMillis(100 + 20 + 620), n1.held(ClusterFixture.N2).age());
    }

    @Test
    void agesAddUpOverForwardersAndWaiting() {
        n1.hear(ClusterFixture.N2, n1.record(ClusterFixture.N3, 1, 2, Duration.ofMillis(300), Health.UP));
        n1.run(INTERVAL);
        Duration relayed =
                n1.lastBeat(ClusterFixture.N2, ClusterFixture.N3).orElseThrow().age();
        assertTrue(relayed.compareTo(Duration.ofMillis(800)) >= 0, "waited here: " + relayed);
        assertTrue(relayed.compareTo(Duration.ofMillis(1320)) <= 0, "waited here: " + relayed);
        assertEquals(
                Duration.ofMillis(40 + 300 + 20 + 1000),
                n1.seenBy(ClusterFixture.N3).getFirst().age(),
                "at the observer, on the way, one step, here");
    }

    @Test
    void messageReceivedAfterAPauseIsAgedByThePause() {
        n1.hear(n1.record(ClusterFixture.N2, 1, 7, Duration.ZERO, Health.UP));
        n1.pause(Duration.ofSeconds(5));
        n1.hear(only(beat(ClusterFixture.N2, 1, 8, 7, Duration.ZERO)));
        assertTrue(
                n1.held(ClusterFixture.N2).age().compareTo(Duration.ofSeconds(5)) >= 0, "was it sent before or after?");
        n1.run(Duration.ofSeconds(1));
        n1.hear(only(beat(ClusterFixture.N2, 1, 9, 7, Duration.ZERO)));
        assertTrue(n1.held(ClusterFixture.N2).age().compareTo(Duration.ofMillis(40)) <= 0, "after");
    }

    @Test
    void nodeSupersedesALaterIncarnationOfItself() {
        n1.run(Duration.ofMillis(100));
        n1.hear(only(beat(ClusterFixture.N1, 9, 1000, 1000, Duration.ZERO)));
        assertEquals(
                10,
                n1.lastBeat(ClusterFixture.N2, ClusterFixture.N1).orElseThrow().incarnation());
        n1.hear(only(n1.lastBeat(ClusterFixture.N2, ClusterFixture.N1).orElseThrow()));
        n1.run(INTERVAL);
        assertEquals(
                10,
                n1.lastBeat(ClusterFixture.N2, ClusterFixture.N1).orElseThrow().incarnation(),
                "its own beat, relayed back");
        n1.hear(n1.record(ClusterFixture.N1, 10, 5000, Duration.ZERO, Health.DOWN));
        n1.run(INTERVAL);
        assertEquals(
                11,
                n1.lastBeat(ClusterFixture.N2, ClusterFixture.N1).orElseThrow().incarnation(),
                "more than it ever said");
        assertEquals(
                List.of(),
                new Observations(n1.driver.state(), n1.now()).all(),
                "what others say it has seen is not what it has seen");
    }

    @Test
    void impossibleIncarnationSilencesNoNode() {
        n1.run(Duration.ofMillis(100));
        n1.hear(n1.record(ClusterFixture.N1, Long.MAX_VALUE, 7, Duration.ZERO, Health.DOWN));
        n1.run(INTERVAL);
        assertEquals(
                5,
                n1.lastBeat(ClusterFixture.N2, ClusterFixture.N1).orElseThrow().incarnation(),
                "nothing to go above");
        n1.hear(ClusterFixture.N3, n1.record(ClusterFixture.N2, Long.MAX_VALUE, 7, Duration.ZERO, Health.DOWN));
        n1.hear(n1.record(ClusterFixture.N2, 1, 8, Duration.ZERO, Health.UP));
        assertEquals(Health.UP, n1.healthBy(ClusterFixture.N2));
        long wrongClock = Duration.ofDays(100 * 365).toMillis();
        n1.hear(n1.record(ClusterFixture.N2, wrongClock, 2, Duration.ZERO, Health.DOWN));
        assertEquals(Health.DOWN, n1.healthBy(ClusterFixture.N2), "a clock may be wrong by a century");
    }

    @Test
    void recordsOfNodesOutsideTheClusterAreIgnored() {
        n1.hear(n1.record(new NodeId("stranger"), 1, 2, Duration.ZERO, Health.UP));
        n1.hear(new NodeId("stranger"), n1.record(ClusterFixture.N2, 1, 2, Duration.ZERO, Health.UP));
        n1.run(INTERVAL);
        assertEquals(List.of(), new Observations(n1.driver.state(), n1.now()).all());
        assertTrue(n1.sent(ClusterFixture.N2).stream()
                .flatMap(message -> message.heartbeats().stream())
                .allMatch(beat -> beat.owner().equals(ClusterFixture.N1)));
    }
}
