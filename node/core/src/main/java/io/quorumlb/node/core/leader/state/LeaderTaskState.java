package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.discovery.state.NameWatch;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The timers and pending proposals of the leader's tasks, except generation proposals.
 *
 * @param noGossipQuorumSince the time since which the leader lacks fresh records from a majority; empty if it has them
 *     or does not lead
 * @param nextTransferAt the earliest time of the next leadership transfer
 * @param proposed the service change in flight
 * @param blockedUntil the time after which another may be proposed even if that one was not applied
 * @param noneServingSince the time since which no node in service announces; empty while one does
 * @param nextClusterSettingsCheck the next check of the settings that the cluster chooses itself: feature level and
 *     slot function
 * @param nextTagProposal the earliest time of the next proposal of a connection tag
 * @param nextFailureRecord the earliest time of the next proposal of the failed nodes without gateways
 * @param nextHandoverCheck the next check of connection handovers and pool upgrades
 * @param dnsNames the state of the pools' DNS names, by pool ID
 * @param learningSince the handover revisions that this leader has seen during UDP learning, with the time
 * @param webhooks the deliveries and observations for webhooks
 * @param listenerMove the wait for the nodes to track changed listeners
 * @param leaderless the reachable nodes that report no leader, with the time since
 * @param steppedDownFor the nodes that were leaderless when this node last led; kept across terms until they receive
 *     the Raft log
 */
@RecordBuilder
public record LeaderTaskState(
        Optional<MonotonicTime> noGossipQuorumSince,
        MonotonicTime nextTransferAt,
        Optional<Command.SetService> proposed,
        MonotonicTime blockedUntil,
        Optional<MonotonicTime> noneServingSince,
        MonotonicTime nextClusterSettingsCheck,
        MonotonicTime nextTagProposal,
        MonotonicTime nextFailureRecord,
        MonotonicTime nextHandoverCheck,
        IdMap<NameWatch> dnsNames,
        SortedMap<Long, MonotonicTime> learningSince,
        WebhookTasks webhooks,
        Optional<ListenerMove> listenerMove,
        SortedMap<NodeId, MonotonicTime> leaderless,
        SortedSet<NodeId> steppedDownFor)
        implements LeaderTaskStateBuilder.With {
    /**
     * Step 1 of a change of listeners.
     *
     * @param revision the handover revision of the last change that it covers
     * @param since the start of the wait
     * @param retryAt the earliest time of another proposal to move them
     */
    public record ListenerMove(long revision, MonotonicTime since, MonotonicTime retryAt) {}

    public LeaderTaskState {
        learningSince = Collections.unmodifiableSortedMap(new TreeMap<>(learningSince));
        leaderless = Collections.unmodifiableSortedMap(new TreeMap<>(leaderless));
        steppedDownFor = Collections.unmodifiableSortedSet(new TreeSet<>(steppedDownFor));
    }

    public static LeaderTaskState initial(MonotonicTime now) {
        return new LeaderTaskState(
                Optional.empty(),
                now,
                Optional.empty(),
                now,
                Optional.empty(),
                now,
                now,
                now,
                now,
                IdMap.empty(),
                new TreeMap<>(),
                WebhookTasks.initial(now),
                Optional.empty(),
                new TreeMap<>(),
                new TreeSet<>());
    }

    /** Resets the state that is valid only within one term of leadership. */
    public LeaderTaskState afterLeadershipChange() {
        SortedSet<NodeId> left = new TreeSet<>(steppedDownFor);
        left.addAll(leaderless.keySet());
        return with().noGossipQuorumSince(Optional.empty())
                .proposed(Optional.empty())
                .dnsNames(IdMap.empty())
                .noneServingSince(Optional.empty())
                .webhooks(webhooks.withUnconfirmed(new TreeSet<>()))
                .leaderless(new TreeMap<>())
                .steppedDownFor(left)
                .build();
    }

    public LeaderTaskState transferred(MonotonicTime again) {
        return with().noGossipQuorumSince(Optional.empty())
                .nextTransferAt(again)
                .build();
    }

    public LeaderTaskState proposing(Command.SetService command, MonotonicTime until) {
        return with().proposed(Optional.of(command)).blockedUntil(until).build();
    }
}
