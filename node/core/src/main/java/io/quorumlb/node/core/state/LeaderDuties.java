package io.quorumlb.node.core.state;

import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.NodeId;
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
 * @param deafSince the time since which the leader lacks fresh records from a majority; empty if it has them or does
 *     not lead
 * @param mayHandOverAt the earliest time of the next leadership transfer
 * @param proposed the service change in flight
 * @param blockedUntil the time after which another may be proposed even if that one was not applied
 * @param nobodyServesSince the time since which no node in service announces; empty while one does
 * @param settlesAt the next check of the settings that the cluster chooses itself: feature level and slot function
 * @param handoversAt the next check of connection handovers and pool upgrades
 * @param unserved the reachable nodes that report no leader, with the time since
 * @param leftFor the nodes that were leaderless when this node last led; kept across terms until they receive the Raft
 *     log
 */
@RecordBuilder
public record LeaderDuties(
        Optional<MonotonicTime> deafSince,
        MonotonicTime mayHandOverAt,
        Optional<Command.SetService> proposed,
        MonotonicTime blockedUntil,
        Optional<MonotonicTime> nobodyServesSince,
        MonotonicTime settlesAt,
        MonotonicTime handoversAt,
        SortedMap<NodeId, MonotonicTime> unserved,
        SortedSet<NodeId> leftFor)
        implements LeaderDutiesBuilder.With {
    public LeaderDuties {
        unserved = Collections.unmodifiableSortedMap(new TreeMap<>(unserved));
        leftFor = Collections.unmodifiableSortedSet(new TreeSet<>(leftFor));
    }

    static LeaderDuties initial(MonotonicTime now) {
        return new LeaderDuties(
                Optional.empty(),
                now,
                Optional.empty(),
                now,
                Optional.empty(),
                now,
                now,
                new TreeMap<>(),
                new TreeSet<>());
    }

    /** Resets the state that is valid only within one term of leadership. */
    public LeaderDuties forgotten() {
        SortedSet<NodeId> left = new TreeSet<>(leftFor);
        left.addAll(unserved.keySet());
        return with().deafSince(Optional.empty())
                .proposed(Optional.empty())
                .nobodyServesSince(Optional.empty())
                .unserved(new TreeMap<>())
                .leftFor(left)
                .build();
    }

    public LeaderDuties handedOver(MonotonicTime again) {
        return with().deafSince(Optional.empty()).mayHandOverAt(again).build();
    }

    public LeaderDuties proposing(Command.SetService command, MonotonicTime until) {
        return with().proposed(Optional.of(command)).blockedUntil(until).build();
    }
}
