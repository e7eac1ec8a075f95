package io.quorumlb.node.core.gossip;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.FakeLog;
import io.quorumlb.node.core.FakeSwitch;
import io.quorumlb.node.core.NodeDriver;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.report.state.NodeRecord;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/** Node n1 of three, in virtual time. A test injects the peers' messages and inspects the responses. */
final class GossipNode {
    static final Duration TICK = Duration.ofMillis(20);
    static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration BOUND = Duration.ofMillis(40);

    final FakeLog log = new FakeLog();
    private MonotonicTime now = new MonotonicTime(0);
    final NodeDriver driver = new NodeDriver(ClusterFixture.N1, 5, new FakeSwitch(ClusterFixture.PORTS), log, now);

    MonotonicTime now() {
        return now;
    }

    /** Lets time pass without a step of the node. */
    void pause(Duration time) {
        now = now.plus(time);
    }

    /** Lets time pass. */
    void run(Duration time) {
        for (MonotonicTime end = now.plus(time); !now.reached(end); ) {
            now = now.plus(TICK);
            driver.step(now);
        }
    }

    /** Returns a beat that speaks of a version, that old when it is sent. */
    static Heartbeat beat(NodeId owner, long incarnation, long sequence, long version, Duration age) {
        SortedMap<Duration, Duration> bounds = new TreeMap<>();
        bounds.put(INTERVAL, BOUND);
        return new Heartbeat(
                owner,
                incarnation,
                sequence,
                version,
                age,
                bounds,
                new TreeMap<>(),
                Duration.ZERO,
                GossipState.PERIOD,
                UnknownBytes.NONE);
    }

    /** The whole record of a node that has found member 1, the version being that of this. */
    RecordDelta whole(NodeId owner, long incarnation, long version, Health health) {
        return new RecordDelta(
                owner,
                incarnation,
                0,
                version,
                version,
                List.of(
                        RecordEntry.own(
                                EntryKey.node(),
                                version - 1,
                                new EntryContent.OfNode(driver.report().withoutPoolsAndAges())),
                        member(owner, ClusterFixture.BE1, version, health)));
    }

    /** Returns what a node has found of a member. */
    static RecordEntry member(NodeId owner, int id, long version, Health health) {
        var seen = new Observation(
                owner, id, health, Suspicion.NONE, Duration.ZERO, "probe", false, OptionalInt.empty(), false);
        return RecordEntry.own(EntryKey.member(id), version, new EntryContent.OfMember(seen, INTERVAL));
    }

    /** A record and its beat, the version being the sequence. */
    GossipMessage record(NodeId owner, long incarnation, long sequence, Duration age, Health health) {
        return new GossipMessage(
                List.of(beat(owner, incarnation, sequence, sequence, age)),
                List.of(whole(owner, incarnation, sequence, health)),
                List.of(),
                List.of());
    }

    /** Hears a message, and takes one step. */
    void hear(NodeId from, GossipMessage message) {
        driver.deliver(new NodeEvent.GossipReceived(from, message));
        run(TICK);
    }

    /** Hears it of n2. */
    void hear(GossipMessage message) {
        hear(ClusterFixture.N2, message);
    }

    /** Returns a message with nothing else. */
    static GossipMessage only(Heartbeat beat) {
        return new GossipMessage(List.of(beat), List.of(), List.of(), List.of());
    }

    static GossipMessage only(RecordDelta delta) {
        return new GossipMessage(List.of(), List.of(delta), List.of(), List.of());
    }

    /** Returns the record that it has of a node. */
    NodeRecord held(NodeId owner) {
        return ClusterViews.view(driver.state(), owner, now).record().orElseThrow();
    }

    /** Returns what it believes that a node has found. */
    List<Observation> seenBy(NodeId owner) {
        return new Observations(driver.state(), now)
                .all().stream().filter(seen -> seen.observer().equals(owner)).toList();
    }

    /** Returns what it believes that a node has found of member 1. */
    Health healthBy(NodeId owner) {
        return seenBy(owner).getFirst().health();
    }

    /** Returns what it has said to a node. */
    List<GossipMessage> sent(NodeId to) {
        return driver.wanted(NodeEffect.Gossip.class).stream()
                .filter(gossip -> gossip.to().equals(to))
                .map(NodeEffect.Gossip::message)
                .toList();
    }

    /** Returns the last beat of the owner that it has passed on, or made. */
    Optional<Heartbeat> lastBeat(NodeId to, NodeId owner) {
        return sent(to).stream()
                .flatMap(message -> message.heartbeats().stream())
                .filter(beat -> beat.owner().equals(owner))
                .reduce((_, last) -> last);
    }

    /** Returns what it has asked a node for. */
    List<RecordVersion> wanted(NodeId from) {
        return sent(from).stream()
                .flatMap(message -> message.requested().stream())
                .toList();
    }
}
