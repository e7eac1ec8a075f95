package io.quorumlb.node.core.gossip;

import static io.quorumlb.node.core.gossip.GossipNode.INTERVAL;
import static io.quorumlb.node.core.gossip.GossipNode.TICK;
import static io.quorumlb.node.core.gossip.GossipNode.beat;
import static io.quorumlb.node.core.gossip.GossipNode.member;
import static io.quorumlb.node.core.gossip.GossipNode.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.OwnRecord;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.gossip.state.VersionedRecord;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The messages that a node sends to each peer, and the entries that it requests. */
class GossipExchangeTest {
    private final GossipNode n1 = new GossipNode();

    @Test
    void peerGetsTheWholeRecordAfterAnIncarnationBump() {
        n1.run(INTERVAL);
        n1.driver.forget();
        n1.hear(only(beat(ClusterFixture.N1, 9, 1000, 1000, Duration.ZERO)));
        RecordDelta delta = n1.sent(ClusterFixture.N3).getFirst().deltas().getFirst();
        assertEquals(0, delta.base());
        assertEquals(10, delta.incarnation());
        assertFalse(delta.entries().isEmpty());
    }

    @Test
    void idleNodeSendsAHeartbeatEveryHalfSecondWithAGrowingSequence() {
        n1.run(Duration.ofSeconds(2));
        n1.driver.forget();
        n1.run(Duration.ofSeconds(10));
        List<Long> sequences = new ArrayList<>();
        for (GossipMessage message : n1.sent(ClusterFixture.N2)) {
            assertEquals(List.of(), message.deltas(), "nothing has changed");
            message.heartbeats().forEach(beat -> sequences.add(beat.sequence()));
        }
        assertEquals(20, sequences.size(), 1, "every 500 ms");
        for (int i = 1; i < sequences.size(); i++) {
            assertEquals(sequences.get(i - 1) + 1, sequences.get(i));
        }
    }

    @Test
    void aChangeIsSentToEveryPeerInTheSameStepAndNothingElseWithIt() {
        ClusterFixture.configure(n1.log);
        n1.log.elect(ClusterFixture.N2);
        n1.run(Duration.ofSeconds(5));
        n1.driver.answering.remove(ClusterFixture.BE1);
        n1.driver.forget();
        while (n1.driver.logged("to=DOWN").isEmpty()) {
            n1.driver.forget();
            n1.run(TICK);
        }
        for (NodeId peer : List.of(ClusterFixture.N2, ClusterFixture.N3)) {
            List<RecordEntry> entries =
                    n1.sent(peer).getLast().deltas().getFirst().entries();
            assertTrue(
                    entries.stream()
                            .anyMatch(entry -> entry.content() instanceof EntryContent.OfMember found
                                    && found.seen().memberId() == ClusterFixture.BE1
                                    && found.seen().health() == Health.DOWN),
                    entries::toString);
            assertTrue(entries.size() <= 2, entries::toString);
        }
    }

    @Test
    void gapIsRequestedAtOnceAndThenRateLimited() {
        var gap =
                new RecordDelta(ClusterFixture.N3, 4, 50, 51, 51, List.of(member(ClusterFixture.N3, 1, 51, Health.UP)));
        n1.hear(ClusterFixture.N2, only(gap));
        assertEquals(
                List.of(RecordVersion.none(ClusterFixture.N3)), n1.wanted(ClusterFixture.N2), "of whom it came from");
        n1.hear(ClusterFixture.N2, only(gap));
        assertEquals(
                1,
                n1.wanted(ClusterFixture.N2).size()
                        + n1.wanted(ClusterFixture.N3).size());
        n1.run(Duration.ofMillis(200));
        n1.hear(ClusterFixture.N2, only(gap));
        assertEquals(2, n1.wanted(ClusterFixture.N2).size());
    }

    @Test
    void missingVersionIsRequestedFromOnePeerAfterAnother() {
        n1.hear(ClusterFixture.N2, only(beat(ClusterFixture.N3, 4, 9, 30, Duration.ZERO)));
        assertEquals(0, n1.wanted(ClusterFixture.N2).size(), "it may be on its way from the owner");
        n1.run(Duration.ofMillis(100));
        assertEquals(1, n1.wanted(ClusterFixture.N2).size(), "the one who said it");
        assertEquals(0, n1.wanted(ClusterFixture.N3).size());
        n1.run(Duration.ofMillis(200));
        assertEquals(1, n1.wanted(ClusterFixture.N3).size(), "no answer: the next one");
        n1.hear(ClusterFixture.N3, only(n1.whole(ClusterFixture.N3, 4, 30, Health.UP)));
        n1.driver.forget();
        n1.run(INTERVAL);
        assertEquals(
                0,
                n1.wanted(ClusterFixture.N2).size()
                        + n1.wanted(ClusterFixture.N3).size(),
                "nothing is missing any more");
    }

    @Test
    void requestReturnsAllEntriesAfterItsStamp() {
        n1.hear(ClusterFixture.N3, n1.record(ClusterFixture.N3, 4, 30, Duration.ZERO, Health.UP));
        n1.driver.forget();
        n1.hear(
                ClusterFixture.N2,
                new GossipMessage(
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(
                                new RecordVersion(ClusterFixture.N3, 4, 29),
                                new RecordVersion(ClusterFixture.N1, 5, 0))));
        GossipMessage answer = n1.sent(ClusterFixture.N2).getFirst();
        assertEquals(
                List.of(30L),
                answer.deltas().stream()
                        .filter(delta -> delta.owner().equals(ClusterFixture.N3))
                        .flatMap(delta -> delta.entries().stream())
                        .map(RecordEntry::version)
                        .toList());
        assertTrue(answer.deltas().stream().anyMatch(delta -> delta.owner().equals(ClusterFixture.N1)));
        assertEquals(2, answer.heartbeats().size(), "a record without its beat would say nothing");
    }

    @Test
    void digestGoesToOnePeerEveryHalfSecondInRotation() {
        n1.run(Duration.ofSeconds(20));
        long n2 = n1.sent(ClusterFixture.N2).stream()
                .filter(message -> !message.held().isEmpty())
                .count();
        long n3 = n1.sent(ClusterFixture.N3).stream()
                .filter(message -> !message.held().isEmpty())
                .count();
        assertTrue(Math.abs(40 - n2 - n3) <= 1, n2 + " and " + n3);
        assertTrue(n2 >= 10 && n3 >= 10, n2 + " and " + n3);
    }

    @Test
    void anExchangeGoesBothWays() {
        n1.hear(ClusterFixture.N3, n1.record(ClusterFixture.N3, 4, 30, Duration.ZERO, Health.UP));
        n1.driver.forget();
        List<RecordVersion> theirs = List.of(
                new RecordVersion(ClusterFixture.N1, 5, 0),
                new RecordVersion(ClusterFixture.N2, 3, 8),
                new RecordVersion(ClusterFixture.N3, 4, 12));
        n1.hear(ClusterFixture.N2, new GossipMessage(List.of(), List.of(), theirs, List.of()));
        assertEquals(
                List.of(ClusterFixture.N1, ClusterFixture.N3),
                n1.sent(ClusterFixture.N2).getFirst().deltas().stream()
                        .map(RecordDelta::owner)
                        .toList());
        assertEquals(List.of(RecordVersion.none(ClusterFixture.N2)), n1.wanted(ClusterFixture.N2));
    }

    @Test
    void manyRemovedEntriesRestartTheRecord() {
        NodeState state = n1.driver.state();
        OwnRecord own = state.gossip().own();
        List<RecordEntry> gone = new ArrayList<>();
        for (int i = 1; i <= RecordPublisher.TOMBSTONES_MAX + 1; i++) {
            gone.add(RecordEntry.own(EntryKey.member(i), i, new EntryContent.Tombstone()));
        }
        var content = new VersionedRecord(
                5, gone.size(), gone.size(), own.content().entries().with(gone));
        var crowded = new OwnRecord(
                content,
                own.sequence(),
                own.probes(),
                own.counts(),
                own.handshakes(),
                own.reportInputs(),
                own.pools(),
                own.bounds(),
                own.boundsAt(),
                own.scannedAt(),
                own.heartbeat());
        StepContext step = new StepContext(state, n1.now());
        step.setGossip(step.gossip().published(crowded, n1.now()));
        GossipExchange.tick(step);
        VersionedRecord next = step.finish().state().gossip().own().content();
        assertEquals(6, next.incarnation());
        assertEquals(0, next.entries().tombstones());
        assertEquals(1, next.entries().after(0).size(), "what it says of itself");
    }
}
