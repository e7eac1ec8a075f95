package io.quorumlb.node.core.takeover.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.TakeoverReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This node's state for answering without a commit.
 *
 * @param baselines whether the probes work while the nodes are alive, by node and segment
 * @param round the probes whose responses are awaited
 * @param rounds the number of rounds so far
 * @param nextBaselineCheck the time at which the node next looks for baselines that are due
 * @param watched the addresses that the node may take over or holds
 * @param succeeded the addresses that it holds ahead of a commit
 * @param succeededRoundEnd the time at which it renews its responses for those
 * @param leaderSince the time since which some node has a leader again, while this node still holds addresses
 * @param obstacle the reason why the node takes nothing over now, or could not; empty if there is none
 * @param releases the number of times that the node has stopped holding addresses
 * @param peerReleases the same number as each peer has last reported it
 * @param peerReleasedAt the last time at which a peer has reported a release
 * @param emergency the pools that the node serves from its own observations
 */
@RecordBuilder
public record TakeoverState(
        SortedMap<Baseline.Key, Baseline> baselines,
        Optional<ProbeRound> round,
        long rounds,
        MonotonicTime nextBaselineCheck,
        SortedMap<IpAddress, WatchedAddress> watched,
        SortedMap<IpAddress, WatchedAddress> succeeded,
        MonotonicTime succeededRoundEnd,
        Optional<MonotonicTime> leaderSince,
        String obstacle,
        long releases,
        SortedMap<NodeId, Long> peerReleases,
        Optional<MonotonicTime> peerReleasedAt,
        Standalone standalone,
        Emergency emergency)
        implements TakeoverStateBuilder.With {

    public TakeoverState {
        baselines = Collections.unmodifiableSortedMap(baselines);
        watched = Collections.unmodifiableSortedMap(watched);
        succeeded = Collections.unmodifiableSortedMap(succeeded);
        peerReleases = Collections.unmodifiableSortedMap(peerReleases);
    }

    public static TakeoverState initial(MonotonicTime now) {
        return new TakeoverState(
                new TreeMap<>(),
                Optional.empty(),
                0,
                now,
                new TreeMap<>(),
                new TreeMap<>(),
                now,
                Optional.empty(),
                "",
                0,
                new TreeMap<>(),
                Optional.empty(),
                Standalone.initial(now),
                Emergency.none(now));
    }

    /** Returns true if the node answers for the address without owning it. */
    public boolean holds(IpAddress address) {
        return holding(address).isPresent();
    }

    /** Returns the state of an address that the node holds. */
    public Optional<WatchedAddress> holding(IpAddress address) {
        return Optional.ofNullable(succeeded.getOrDefault(address, watched.get(address)))
                .filter(WatchedAddress::held);
    }

    /** Returns the addresses that the node {@link #holds}. */
    public SortedSet<IpAddress> held() {
        return Stream.concat(watched.keySet().stream(), succeeded.keySet().stream())
                .filter(this::holds)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public TakeoverReport report() {
        return new TakeoverReport(held(), releases, obstacle);
    }
}
