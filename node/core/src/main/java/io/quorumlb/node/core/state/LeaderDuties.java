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
 * What a leader keeps in mind besides the generations it has proposed.
 *
 * @param deafSince since when it has lacked fresh records of a majority; empty while it has them, or does not lead
 * @param mayHandOverAt when it may hand the leadership over again
 * @param proposed the change of service under way
 * @param blockedUntil when another one may be proposed although the log has not brought that one
 * @param nobodyServesSince since when no node that is in service announces; empty while one does
 * @param settlesAt when it is looked at again what the cluster settles by itself: its feature level, its slot function
 * @param handoversAt when it is looked at again which handovers of connections are over, and which upgrades of pools all agree on
 * @param unserved nodes that are heard and look for a leader, since when
 * @param leftFor those of these when this one led last; kept when it leads anew, until they have heard the log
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
    /** Copies the collections. */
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

    /** Another leads, or this node leads anew: what it saw as leader before counts no longer. */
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
