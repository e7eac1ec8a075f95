package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collections;
import java.util.SortedMap;

/**
 * The committed fences of single-primary pools, as this node has seen them. Every node keeps them, so that a new
 * leader continues the wait.
 *
 * @param byPool the pools without a primary, by ID
 * @param nodes the committed membership
 * @param nodesSince the time since which this node knows that no node has left it
 * @param formerLeases for each revision that has former leases, a time by which they have ended
 */
public record Fences(
        IdMap<Fence> byPool,
        SortedMap<NodeId, ClusterNode> nodes,
        MonotonicTime nodesSince,
        SortedMap<Long, MonotonicTime> formerLeases) {
    /**
     * One fence.
     *
     * @param generation its first generation
     * @param revision the configuration revision at {@code seenAt}
     * @param seenAt a time at which it was committed already
     */
    public record Fence(long generation, long revision, MonotonicTime seenAt) {}

    static Fences initial(MonotonicTime now) {
        return new Fences(IdMap.empty(), Collections.emptySortedMap(), now, Collections.emptySortedMap());
    }
}
