package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The local copy of another node's record.
 *
 * @param content its entries
 * @param report the owner's report assembled from the entries, without ages; empty until the node entry has arrived
 * @param latest the last heartbeat received, which may refer to a version that has not arrived yet
 * @param covering the last heartbeat whose version is held; the content is valid as of it
 * @param via the peer that delivered the latest heartbeat
 * @param ask the earliest time of the next request for missing entries
 * @param asked the number of requests since the gap appeared
 */
public record PeerRecord(
        VersionedRecord content,
        Optional<NodeReport> report,
        Optional<HeardHeartbeat> latest,
        Optional<HeardHeartbeat> covering,
        NodeId via,
        MonotonicTime ask,
        int asked) {
    public static PeerRecord nothing(NodeId owner, MonotonicTime now) {
        return new PeerRecord(
                VersionedRecord.NOTHING, Optional.empty(), Optional.empty(), Optional.empty(), owner, now, 0);
    }

    /** Returns the owner's highest known incarnation; 0 if none is known. */
    public long incarnation() {
        return Math.max(
                content.incarnation(),
                latest.map(heard -> heard.beat().incarnation()).orElse(0L));
    }

    /** Returns true if the last heartbeat refers to a newer version than is held, or a part of a delta is missing. */
    public boolean lacks() {
        return !content.isWhole()
                || latest.filter(heard -> content.stamp(heard.beat().owner())
                                .before(heard.beat().stamp()))
                        .isPresent();
    }

    /**
     * Returns a copy with the heartbeat, unless it is a duplicate or outdated.
     *
     * @param patience the delay before missing entries are requested, because they may still be in flight
     */
    public PeerRecord with(HeardHeartbeat heard, NodeId from, Duration patience) {
        if (latest.filter(last -> !heard.beat().newerThan(last.beat())).isPresent()) {
            return this;
        }
        var next = new PeerRecord(content, report, Optional.of(heard), covering, from, ask, asked).settled();
        return next.lacks() && !lacks() ? next.asking(heard.at().plus(patience), 0) : next;
    }

    /** Returns a copy with an applicable delta applied. */
    public PeerRecord with(RecordDelta delta) {
        VersionedRecord next = content.with(delta);
        boolean membersOnly = delta.incarnation() == content.incarnation()
                && delta.entries().stream().allMatch(entry -> entry.key().kind() == EntryKey.MEMBER);
        return new PeerRecord(next, membersOnly ? report : next.report(), latest, covering, via, ask, asked).settled();
    }

    public PeerRecord asking(MonotonicTime next, int times) {
        return new PeerRecord(content, report, latest, covering, via, next, times);
    }

    /**
     * A heartbeat covers the content if it has the same incarnation and no later version, and no part of a delta is
     * missing.
     */
    private PeerRecord settled() {
        Optional<HeardHeartbeat> covers = latest.filter(heard -> content.isWhole()
                        && heard.beat().incarnation() == content.incarnation()
                        && heard.beat().version() <= content.version())
                .or(() -> covering.filter(heard -> heard.beat().incarnation() == content.incarnation()));
        return new PeerRecord(content, report, latest, covers, via, ask, asked);
    }

    /** Returns the time since the owner last confirmed this content, including relay time; empty if it never did. */
    public Optional<Duration> age(MonotonicTime now) {
        return covering.map(heard -> heard.age(now));
    }

    /** Returns the owner's report with current ages; empty until enough of the record has arrived. */
    public Optional<NodeRecord> asOf(MonotonicTime now) {
        return covering.flatMap(heard -> report.map(said -> new NodeRecord(
                heard.beat().owner(),
                heard.beat().incarnation(),
                heard.beat().sequence(),
                heard.age(now),
                said.with(heard.beat().peers(), heard.beat().readBackAge()))));
    }

    /** Returns true if the owner sees any member down. */
    public boolean seesDown() {
        return content.entries().down() > 0;
    }

    /** Returns an upper bound on the current age of the newest observation; empty if there is none. */
    public Optional<Duration> youngest(MonotonicTime now) {
        return covering.flatMap(heard -> heard.beat().bounds().values().stream()
                .min(Duration::compareTo)
                .map(bound -> bound.plus(heard.age(now))));
    }

    /** Returns the owner's observation of a member, with its current age. */
    public Optional<Observation> observation(int memberId, MonotonicTime now) {
        return covering.flatMap(heard -> content.member(memberId).flatMap(found -> aged(found, heard, heard.age(now))));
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
        return observations(heard -> heard.age(now));
    }

    /** Returns all observations of the owner, with their ages at the covering heartbeat. */
    public List<Observation> observationsThen() {
        return observations(_ -> Duration.ZERO);
    }

    private List<Observation> observations(Function<HeardHeartbeat, Duration> since) {
        List<Observation> all = new ArrayList<>();
        covering.ifPresent(heard -> content.members()
                .values()
                .forEach(found -> aged(found, heard, since.apply(heard)).ifPresent(all::add)));
        return Collections.unmodifiableList(all);
    }

    /** An observation without an age bound is ignored. */
    private static Optional<Observation> aged(EntryContent.OfMember found, HeardHeartbeat heard, Duration since) {
        return Optional.ofNullable(heard.beat().bounds().get(found.interval()))
                .map(bound -> found.seen().withAge(bound.plus(since)));
    }
}
