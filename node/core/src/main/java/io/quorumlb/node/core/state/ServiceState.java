package io.quorumlb.node.core.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Whether this node is fit to receive traffic.
 *
 * @param nextLook the time of the next check
 * @param contradictedSince the time since which it has continuously been unable to forward as committed; empty
 *     otherwise
 * @param goodSince the time since which its checks have continuously matched the committed state; empty otherwise
 * @param wantsOut the reason why it asks to leave service; empty if it does not
 * @param returning true from the end of its recovery period until it is back in service
 * @param blind the nodes that cannot reach any member of a pool that the others see up
 */
public record ServiceState(
        MonotonicTime nextLook,
        Optional<MonotonicTime> contradictedSince,
        Optional<MonotonicTime> goodSince,
        String wantsOut,
        boolean returning,
        SortedMap<NodeId, BlindObserver> blind) {
    public ServiceState {
        blind = Collections.unmodifiableSortedMap(new TreeMap<>(blind));
    }

    static ServiceState initial(MonotonicTime now) {
        return new ServiceState(now, Optional.empty(), Optional.empty(), "", false, new TreeMap<>());
    }

    public ServiceState lookedAt(MonotonicTime next) {
        return new ServiceState(next, contradictedSince, goodSince, wantsOut, returning, blind);
    }

    public ServiceState since(Optional<MonotonicTime> contradicted, Optional<MonotonicTime> good) {
        return new ServiceState(nextLook, contradicted, good, wantsOut, returning, blind);
    }

    public ServiceState leaving(String reason) {
        return new ServiceState(nextLook, contradictedSince, goodSince, reason, false, blind);
    }

    public ServiceState returned(boolean waiting) {
        return new ServiceState(nextLook, contradictedSince, goodSince, "", waiting, blind);
    }

    public ServiceState with(SortedMap<NodeId, BlindObserver> nodes) {
        return new ServiceState(nextLook, contradictedSince, goodSince, wantsOut, returning, nodes);
    }
}
