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
 * The state of gateway failover. Every node keeps it, so that a new leader has it at once.
 *
 * @param listeningSince the process start or the end of its last pause; no peer counts as silent for longer
 * @param paths the datapath probe results for silent nodes
 * @param standings the recent stability of each node
 * @param advertisements the gateways that this node advertises
 * @param advertisedBy the inputs of the advertisements, once all were sent
 * @param nextLook the time of the next stability check and plan
 * @param proposed the assignment in flight
 * @param blockedUntil the time after which another may be proposed even if that one was not applied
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
        // An unmodifiable map keeps its identity, which makes comparisons cheap.
        standings = Collections.unmodifiableSortedMap(standings);
        advertisements = Collections.unmodifiableSortedMap(new TreeMap<>(advertisements));
    }

    static GatewayState initial(MonotonicTime now) {
        return new GatewayState(
                now, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), DecidedBy.NOTHING, now, Optional.empty(), now);
    }

    /** Resets the state after a pause, which invalidates all silence and stability timers and all advertisements. */
    public GatewayState woken(MonotonicTime now) {
        return initial(now);
    }

    public GatewayState withStandings(SortedMap<NodeId, NodeStability> other, MonotonicTime next) {
        return with().standings(other.equals(standings) ? standings : other)
                .nextLook(next)
                .build();
    }

    /** Clears the advertisements, because this node's gateways are unknown. */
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
