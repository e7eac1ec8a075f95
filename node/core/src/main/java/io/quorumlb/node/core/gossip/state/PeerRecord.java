package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.balance.state.PoolCounts;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.node.core.report.state.NodeRecord;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The local copy of another node's record.
 *
 * @param content its entries
 * @param report the owner's report assembled from the entries, without ages; empty until the node entry has arrived
 * @param latest the last heartbeat received, which may refer to a version that has not arrived yet
 * @param covering the last heartbeat whose version is held; the content is valid as of it
 * @param via the peer that delivered the latest heartbeat
 * @param requestAt the earliest time of the next request for missing entries
 * @param requests the number of requests since the gap appeared
 */
public record PeerRecord(
        VersionedRecord content,
        Optional<NodeReport> report,
        Optional<ReceivedHeartbeat> latest,
        Optional<ReceivedHeartbeat> covering,
        NodeId via,
        MonotonicTime requestAt,
        int requests) {
    public static PeerRecord empty(NodeId owner, MonotonicTime now) {
        return new PeerRecord(
                VersionedRecord.EMPTY, Optional.empty(), Optional.empty(), Optional.empty(), owner, now, 0);
    }

    /** Returns the owner's highest known incarnation; 0 if none is known. */
    public long incarnation() {
        return Math.max(
                content.incarnation(),
                latest.map(received -> received.heartbeat().incarnation()).orElse(0L));
    }

    /** Returns true if the last heartbeat refers to a newer version than is held, or a part of a delta is missing. */
    public boolean isBehind() {
        return !content.isComplete()
                || latest.filter(received -> content.recordVersion(
                                        received.heartbeat().owner())
                                .before(received.heartbeat().recordVersion()))
                        .isPresent();
    }

    /**
     * Returns a copy with the heartbeat, unless it is a duplicate or outdated.
     *
     * @param requestDelay the delay before missing entries are requested, because they may still be in flight
     */
    public PeerRecord with(ReceivedHeartbeat received, NodeId from, Duration requestDelay) {
        if (latest.filter(last -> !received.heartbeat().newerThan(last.heartbeat()))
                .isPresent()) {
            return this;
        }
        var next = new PeerRecord(content, report, Optional.of(received), covering, from, requestAt, requests)
                .withCoveringHeartbeat();
        return next.isBehind() && !isBehind() ? next.withRequest(received.at().plus(requestDelay), 0) : next;
    }

    /** Returns a copy with an applicable delta applied. */
    public PeerRecord with(RecordDelta delta) {
        VersionedRecord next = content.with(delta);
        boolean membersOnly = delta.incarnation() == content.incarnation()
                && delta.entries().stream()
                        .allMatch(entry -> entry.key().kind() == EntryKey.MEMBER
                                || entry.key().isOfTraffic());
        return new PeerRecord(next, membersOnly ? report : next.report(), latest, covering, via, requestAt, requests)
                .withCoveringHeartbeat();
    }

    public PeerRecord withRequest(MonotonicTime next, int times) {
        return new PeerRecord(content, report, latest, covering, via, next, times);
    }

    /**
     * A heartbeat covers the content if it has the same incarnation and no later version, and no part of a delta is
     * missing.
     */
    private PeerRecord withCoveringHeartbeat() {
        Optional<ReceivedHeartbeat> covers = latest.filter(received -> content.isComplete()
                        && received.heartbeat().incarnation() == content.incarnation()
                        && received.heartbeat().version() <= content.version())
                .or(() -> covering.filter(received -> received.heartbeat().incarnation() == content.incarnation()));
        return new PeerRecord(content, report, latest, covers, via, requestAt, requests);
    }

    /** Returns the time since the owner last confirmed this content, including relay time; empty if it never did. */
    public Optional<Duration> age(MonotonicTime now) {
        return covering.map(received -> received.age(now));
    }

    /** Like {@link #age}, but without this node's own delays: a slow node must not take its peers for silent. */
    public Optional<Duration> silence(MonotonicTime now) {
        return covering.map(received -> received.age(now).minus(received.queued()));
    }

    /** Returns the silence that is no sign of a fault: until the announced heartbeat, or one period through a relay. */
    public Duration expectedSilence() {
        return covering.map(ReceivedHeartbeat::heartbeat)
                .filter(heartbeat -> heartbeat.owner().equals(via))
                .map(Heartbeat::next)
                .orElse(GossipState.PERIOD);
    }

    /** Returns the owner's report with current ages; empty until enough of the record has arrived. */
    public Optional<NodeRecord> asOf(MonotonicTime now) {
        return covering.flatMap(received -> report.map(nodeReport -> new NodeRecord(
                received.heartbeat().owner(),
                received.heartbeat().incarnation(),
                received.heartbeat().sequence(),
                received.age(now),
                nodeReport.with(
                        received.heartbeat().peers(), received.heartbeat().readBackAge()))));
    }

    /** Returns the owner's count of a pool's open connections; empty if it has none. */
    public Optional<PoolCounts> counts(int poolId) {
        return content.entries()
                .get(EntryKey.counts(poolId))
                .map(entry -> entry.content() instanceof EntryContent.OfCounts(PoolCounts counts) ? counts : null);
    }

    /** Returns the owner's report on a listener's handshakes; empty if it has seen none lately. */
    public Optional<HandshakeReport> handshakes(int listenerId) {
        return content.entries()
                .get(EntryKey.handshakes(listenerId))
                .map(entry -> entry.content() instanceof EntryContent.OfHandshakes(var handshakes) ? handshakes : null);
    }

    /** Returns the owner's observation of a member, with its current age. */
    public Optional<Observation> observation(int memberId, MonotonicTime now) {
        return covering.flatMap(
                received -> content.member(memberId).flatMap(found -> aged(found, received, received.age(now))));
    }

    /** Returns the owner's observations of the members that it suspects, with current ages. */
    public List<Observation> suspects(MonotonicTime now) {
        List<Observation> found = new ArrayList<>();
        for (int memberId : content.entries().suspects()) {
            observation(memberId, now).ifPresent(found::add);
        }
        return Collections.unmodifiableList(found);
    }

    /** Returns all observations of the owner, with current ages. */
    public List<Observation> observations(MonotonicTime now) {
        List<Observation> all = new ArrayList<>();
        covering.ifPresent(received -> content.members()
                .values()
                .forEach(found -> aged(found, received, received.age(now)).ifPresent(all::add)));
        return Collections.unmodifiableList(all);
    }

    /** An observation without an age bound is ignored. */
    private static Optional<Observation> aged(EntryContent.OfMember found, ReceivedHeartbeat received, Duration since) {
        return Optional.ofNullable(received.heartbeat().bounds().get(found.interval()))
                .map(bound -> found.seen().withAge(bound.plus(since)));
    }
}
