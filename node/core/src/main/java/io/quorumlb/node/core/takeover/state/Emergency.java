package io.quorumlb.node.core.takeover.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The pools that this node serves from its own observations, because their committed tables serve no client.
 *
 * @param members the IDs of the members that get the clients, by pool; never an empty set
 * @param aloneAt the last time at which the node served without a quorum
 */
public record Emergency(
        SortedMap<Integer, SortedSet<Integer>> members, MonotonicTime aloneAt, MonotonicTime nextCheck) {

    public Emergency {
        members = Collections.unmodifiableSortedMap(members);
    }

    public static Emergency none(MonotonicTime now) {
        return new Emergency(Collections.emptySortedMap(), now, now);
    }

    /** Returns a pool's members; empty if its committed table applies. */
    public SortedSet<Integer> membersOf(int poolId) {
        return members.getOrDefault(poolId, Collections.emptySortedSet());
    }

    public boolean covers(int poolId) {
        return members.containsKey(poolId);
    }
}
