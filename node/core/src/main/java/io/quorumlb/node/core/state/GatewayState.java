package io.quorumlb.node.core.state;

import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node remembers of gateways. Every node keeps it, so that the next leader knows it at once.
 *
 * @param listeningSince start of the process, or end of its last pause: nobody is silent for longer
 * @param paths what was found of the data paths of silent nodes
 * @param standings how each node has done lately
 * @param advertisements what this node tells everybody that it answers for
 * @param advertisedBy what the advertisements were last decided by, once all have been made
 * @param nextLook when standings and plan are looked at again
 * @param proposed the assignment under way
 * @param blockedUntil when another one may be proposed although the log has not brought that one
 */
@RecordBuilder
public record GatewayState(
        MonotonicTime listeningSince,
        SortedMap<NodeId, PeerPathState> paths,
        SortedMap<NodeId, NodeStability> standings,
        SortedMap<GatewayId, GatewayArpState> advertisements,
        DecidedBy advertisedBy,
        MonotonicTime nextLook,
        Optional<Command.AssignGateways> proposed,
        MonotonicTime blockedUntil)
        implements GatewayStateBuilder.With {
    public GatewayState {
        paths = Collections.unmodifiableSortedMap(new TreeMap<>(paths));
        // What is unmodifiable already stays the same object, which makes comparing cheap.
        standings = Collections.unmodifiableSortedMap(standings);
        advertisements = Collections.unmodifiableSortedMap(new TreeMap<>(advertisements));
    }

    static GatewayState initial(MonotonicTime now) {
        return new GatewayState(
                now, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), DecidedBy.NOTHING, now, Optional.empty(), now);
    }

    /** After a pause: who was silent, who was well and what was told counts no longer. */
    public GatewayState woken(MonotonicTime now) {
        return initial(now);
    }

    public GatewayState withStandings(SortedMap<NodeId, NodeStability> other, MonotonicTime next) {
        return with().standings(other.equals(standings) ? standings : other)
                .nextLook(next)
                .build();
    }

    /** It answers for none, or nobody knows. */
    public GatewayState withoutAdvertisements() {
        return advertisements.isEmpty() && advertisedBy.equals(DecidedBy.NOTHING)
                ? this
                : with().advertisements(new TreeMap<>())
                        .advertisedBy(DecidedBy.NOTHING)
                        .build();
    }

    public GatewayState proposing(Command.AssignGateways command, MonotonicTime until) {
        return with().proposed(Optional.of(command)).blockedUntil(until).build();
    }
}
