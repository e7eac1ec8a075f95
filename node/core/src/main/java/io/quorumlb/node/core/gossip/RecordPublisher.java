package io.quorumlb.node.core.gossip;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.OwnRecord;
import io.quorumlb.node.core.gossip.state.ReceivedHeartbeat;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.node.core.gossip.state.VersionedRecord;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.report.PoolReports;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.Hubs;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.PhasedSchedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Builds this node's own record: assigns a new version to each changed entry and creates a heartbeat for the whole
 * record.
 */
final class RecordPublisher {
    /**
     * An observation that would expire before the next heartbeat arrives is withdrawn. Its age would otherwise make all
     * observations with the same interval appear stale.
     */
    private static final Duration EXPIRY_MARGIN = Duration.ofMillis(700);

    /** The number of full scans per probe interval, limited to one per heartbeat. */
    private static final int SCANS_PER_INTERVAL = 16;

    /** The number of tombstones kept for peers that missed a removal. Beyond it the record starts a new incarnation. */
    static final int TOMBSTONES_MAX = 4096;

    private final NodeState state;
    private final OwnRecord last;
    private final MonotonicTime now;
    private final List<RecordEntry> changed = new ArrayList<>();
    private long version;

    private RecordPublisher(NodeState state, MonotonicTime now) {
        this.state = state;
        this.now = now;
        this.last = state.gossip().own();
        this.version = last.content().version();
    }

    /**
     * Returns the current local record with a new heartbeat.
     *
     * @param state the state to publish
     * @param heartbeatDue true if a periodic heartbeat is due, which also rescans observations that may have expired;
     *     otherwise only changed observations are scanned
     */
    static OwnRecord next(NodeState state, MonotonicTime now, boolean heartbeatDue) {
        var publisher = new RecordPublisher(state, now);
        return publisher.next(heartbeatDue ? publisher.intervalsToScan() : new TreeSet<>());
    }

    /**
     * Returns the probe intervals whose observations need a full scan: their age bound is too loose, one of them may
     * have expired, or a monitor's interval may have changed.
     */
    private SortedSet<Duration> intervalsToScan() {
        SortedMap<Integer, Pool> pools = state.cluster().model().pools();
        SortedSet<Duration> stale = new TreeSet<>();
        if (!last.pools().equals(pools)) {
            stale.addAll(last.bounds().keySet());
            pools.values().forEach(pool -> stale.add(pool.monitor().interval()));
            return stale;
        }
        Duration since = now.since(last.boundsAt());
        last.bounds().forEach((interval, bound) -> {
            boolean loose = Optional.ofNullable(last.scannedAt().get(interval))
                    .filter(at -> now.since(at).multipliedBy(SCANS_PER_INTERVAL).compareTo(interval) < 0)
                    .isEmpty();
            if (loose || bound.plus(since).compareTo(maxPublishedAge(interval)) >= 0) {
                stale.add(interval);
            }
        });
        return stale;
    }

    private OwnRecord next(SortedSet<Duration> stale) {
        NodeReport report = ReportBuilder.report(state, now);
        put(EntryKey.node(), new EntryContent.OfNode(report.withoutPoolsAndAges()));
        IdMap<HandshakeReport> handshakes = state.paths().handshakes().reports();
        putChanged(report.poolsById(), last.content().entries().pools(), EntryKey::pool, EntryContent.OfPool::new);
        putChanged(state.balance().own(), last.counts(), EntryKey::counts, EntryContent.OfCounts::new);
        putChanged(handshakes, last.handshakes(), EntryKey::handshakes, EntryContent.OfHandshakes::new);
        SortedMap<Duration, Duration> bounds = changedMembers();
        if (!stale.isEmpty()) {
            bounds.keySet().removeAll(stale);
            bounds.putAll(membersOf(stale));
        }
        VersionedRecord content = new VersionedRecord(
                last.content().incarnation(),
                version,
                version,
                last.content().entries().with(changed));
        if (content.entries().tombstones() > TOMBSTONES_MAX) {
            content = new VersionedRecord(
                    content.incarnation() + 1,
                    version,
                    version,
                    content.entries().withoutTombstones());
        }
        var heartbeat = new Heartbeat(
                state.settings().self(),
                content.incarnation(),
                last.sequence() + 1,
                version,
                Duration.ZERO,
                bounds,
                peerAges(report),
                report.datapath().readBackAge(),
                untilNextHeartbeat(),
                UnknownBytes.NONE);
        return new OwnRecord(
                content,
                heartbeat.sequence(),
                state.probes(),
                state.balance().own(),
                handshakes,
                Optional.of(PoolReports.inputs(state, now)),
                stale.isEmpty() ? last.pools() : state.cluster().model().pools(),
                stale.isEmpty() ? boundsAtLastScan(bounds) : bounds,
                stale.isEmpty() ? last.boundsAt() : now,
                scanTimes(stale),
                Optional.of(new ReceivedHeartbeat(heartbeat, now)));
    }

    /** The peers of a forwarder wait for this time, so it sends further heartbeats between the periodic ones. */
    private Duration untilNextHeartbeat() {
        Duration periodic = PhasedSchedule.next(now, state.settings().self().value(), GossipState.PERIOD)
                .since(now);
        Duration interval = new TrafficTimers(state.cluster().failoverTime())
                .heartbeat(state.counters().underTraffic());
        return state.settings().isWitness() ? periodic : Collections.min(List.of(periodic, interval));
    }

    /** Only the leader lists the spokes. Every node receives every heartbeat, so full lists would grow as nodes cubed. */
    private SortedMap<NodeId, Duration> peerAges(NodeReport report) {
        Hubs hubs = Hubs.of(state.settings());
        SortedMap<NodeId, Duration> ages = new TreeMap<>(report.peers());
        ages.keySet().removeIf(node -> !hubs.contains(node) && !(report.leadership() instanceof Leadership.Leading));
        return ages;
    }

    private SortedMap<Duration, MonotonicTime> scanTimes(SortedSet<Duration> intervals) {
        SortedMap<Duration, MonotonicTime> scanned = new TreeMap<>(last.scannedAt());
        intervals.forEach(interval -> scanned.put(interval, now));
        return scanned;
    }

    private <V> void putChanged(
            IdMap<V> values, IdMap<V> published, IntFunction<EntryKey> key, Function<V, EntryContent> content) {
        for (int id : values.changedSince(published)) {
            put(key.apply(id), values.find(id).map(content).orElseGet(EntryContent.Tombstone::new));
        }
    }

    /**
     * Scans the members whose probes changed. Any other observation is no older than its bound at the last full scan
     * plus the time since.
     */
    private SortedMap<Duration, Duration> changedMembers() {
        SortedMap<Duration, Duration> changedOnly = new TreeMap<>();
        for (int id : state.probes().changedSince(last.probes())) {
            member(id, changedOnly);
        }
        Duration since = now.since(last.boundsAt());
        SortedMap<Duration, Duration> bounds = new TreeMap<>();
        last.bounds().forEach((interval, bound) -> bounds.put(interval, bound.plus(since)));
        changedOnly.forEach((interval, age) -> bounds.merge(interval, max(age, since), RecordPublisher::max));
        return bounds;
    }

    /** Converts current bounds to their equivalent at the time of the last full scan. */
    private SortedMap<Duration, Duration> boundsAtLastScan(SortedMap<Duration, Duration> bounds) {
        SortedMap<Duration, Duration> then = new TreeMap<>();
        bounds.forEach((interval, bound) -> then.put(interval, bound.minus(now.since(last.boundsAt()))));
        return then;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    /** Scans all members that are probed at one of the intervals. */
    private SortedMap<Duration, Duration> membersOf(SortedSet<Duration> intervals) {
        SortedMap<Duration, Duration> bounds = new TreeMap<>();
        Model model = state.cluster().model();
        for (Pool pool : model.pools().values()) {
            if (intervals.contains(pool.monitor().interval())) {
                rescan(pool.monitor().interval(), state.probeSchedule().probedOf(model, pool.id()), bounds);
            }
        }
        return bounds;
    }

    /** Takes only the age of an observation that stays published, because changed probes were handled before. */
    private void rescan(Duration interval, List<Member> members, SortedMap<Duration, Duration> bounds) {
        long limit = maxPublishedAge(interval).toNanos();
        long oldest = -1;
        for (Member member : members) {
            MemberProbe probe = state.probes().get(member.id());
            long age = probe == null || probe.slow() || probe.lastResult().isEmpty()
                    ? Long.MAX_VALUE
                    : now.nanos() - probe.lastResult().get().nanos();
            if (age <= limit && last.content().entries().hasObservation(member.id(), interval)) {
                oldest = Math.max(oldest, age);
            } else {
                member(member.id(), bounds);
            }
        }
        if (oldest >= 0) {
            bounds.merge(interval, Duration.ofNanos(oldest), RecordPublisher::max);
        }
    }

    private void member(int id, SortedMap<Duration, Duration> bounds) {
        Optional<HealthMonitor> monitor = state.monitor(id);
        Optional<Observation> seen = new Observations(state, now)
                .own(id)
                .filter(found -> monitor.isPresent()
                        && found.age().compareTo(maxPublishedAge(monitor.get().interval())) <= 0);
        if (seen.isEmpty() || monitor.isEmpty()) {
            put(EntryKey.member(id), new EntryContent.Tombstone());
            return;
        }
        Duration interval = monitor.get().interval();
        bounds.merge(interval, seen.get().age(), RecordPublisher::max);
        put(EntryKey.member(id), new EntryContent.OfMember(seen.get().withAge(Duration.ZERO), interval));
    }

    /** Returns the maximum age at which an observation with this probe interval is still published. */
    static Duration maxPublishedAge(Duration interval) {
        Duration fresh = Verdicts.freshFor(interval);
        Duration good = fresh.minus(EXPIRY_MARGIN);
        Duration half = fresh.dividedBy(2);
        return good.compareTo(half) < 0 ? half : good;
    }

    private void put(EntryKey key, EntryContent content) {
        Optional<EntryContent> before = last.content().entries().get(key).map(RecordEntry::content);
        boolean same = before.map(content::equals).orElse(content instanceof EntryContent.Tombstone);
        if (!same) {
            version++;
            changed.add(RecordEntry.own(key, version, content));
        }
    }
}
