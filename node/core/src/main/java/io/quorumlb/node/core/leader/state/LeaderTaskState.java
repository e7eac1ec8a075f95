package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.discovery.state.NameWatch;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The timers and observations of the leader's tasks, except planning. Each component belongs to one task.
 *
 * @param noGossipQuorumSince the time since which the leader lacks fresh records from a majority; empty if it has them
 *     or does not lead
 * @param nextTransferAt the earliest time of the next leadership transfer
 * @param stepDowns the attempts to step down because of a fault
 * @param noneServingSince the time since which no node in service announces; empty while one does
 * @param nextUpgradeCheck the next check of pool upgrades
 * @param nextHandoverCheck the next check of connection handovers
 * @param dnsNames the state of the pools' DNS names, by pool ID
 * @param learningSince the handover revisions that this leader has seen during UDP learning, with the time
 * @param webhooks the deliveries and observations for webhooks
 * @param fences the fences of single-primary pools
 * @param listenerMove the wait for the nodes to track changed listeners
 * @param leaderless the reachable nodes that report no leader, with the time since
 * @param steppedDownFor the nodes that were leaderless when this node last led; kept across terms until they receive
 *     the Raft log
 * @param witnessTransfers the last transfer of this witness's leadership to each forwarder; kept across terms
 */
@RecordBuilder
public record LeaderTaskState(
        Optional<MonotonicTime> noGossipQuorumSince,
        MonotonicTime nextTransferAt,
        StepDowns stepDowns,
        Optional<MonotonicTime> noneServingSince,
        MonotonicTime nextUpgradeCheck,
        MonotonicTime nextHandoverCheck,
        IdMap<NameWatch> dnsNames,
        SortedMap<Long, MonotonicTime> learningSince,
        WebhookTasks webhooks,
        Fences fences,
        Optional<ListenerMove> listenerMove,
        SortedMap<NodeId, MonotonicTime> leaderless,
        SortedSet<NodeId> steppedDownFor,
        SortedMap<NodeId, Transfer> witnessTransfers)
        implements LeaderTaskStateBuilder.With {
    /**
     * Step 1 of a change of listeners.
     *
     * @param revision the handover revision of the last change that it covers
     * @param since the start of the wait
     */
    public record ListenerMove(long revision, MonotonicTime since) {}

    /**
     * A transfer of leadership.
     *
     * @param at the time of the attempt
     * @param backoff the minimum time until the next attempt with the same node
     */
    public record Transfer(MonotonicTime at, Duration backoff) {}

    public LeaderTaskState {
        witnessTransfers = Collections.unmodifiableSortedMap(new TreeMap<>(witnessTransfers));
        learningSince = Collections.unmodifiableSortedMap(new TreeMap<>(learningSince));
        leaderless = Collections.unmodifiableSortedMap(new TreeMap<>(leaderless));
        steppedDownFor = Collections.unmodifiableSortedSet(new TreeSet<>(steppedDownFor));
    }

    public static LeaderTaskState initial(MonotonicTime now) {
        return new LeaderTaskState(
                Optional.empty(),
                now,
                StepDowns.none(now),
                Optional.empty(),
                now,
                now,
                IdMap.empty(),
                new TreeMap<>(),
                WebhookTasks.initial(now),
                Fences.initial(now),
                Optional.empty(),
                new TreeMap<>(),
                new TreeSet<>(),
                new TreeMap<>());
    }

    /** Resets the state that is valid only within one term of leadership. */
    public LeaderTaskState afterLeadershipChange() {
        SortedSet<NodeId> left = new TreeSet<>(steppedDownFor);
        left.addAll(leaderless.keySet());
        return with().noGossipQuorumSince(Optional.empty())
                .stepDowns(stepDowns.afterLeadershipChange())
                .dnsNames(IdMap.empty())
                .noneServingSince(Optional.empty())
                .webhooks(webhooks.withUnconfirmed(new TreeMap<>()))
                .leaderless(new TreeMap<>())
                .steppedDownFor(left)
                .build();
    }
}
