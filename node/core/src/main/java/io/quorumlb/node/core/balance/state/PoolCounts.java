package io.quorumlb.node.core.balance.state;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One node's count of a pool's open connections in the whole cluster.
 *
 * @param byMember by ID, without the members that have none
 */
public record PoolCounts(SortedMap<Integer, Integer> byMember) {
    /** Drops the counts that are not positive. */
    public PoolCounts {
        SortedMap<Integer, Integer> positive = new TreeMap<>(byMember);
        positive.values().removeIf(count -> count <= 0);
        byMember = Collections.unmodifiableSortedMap(positive);
    }

    public int of(int member) {
        return byMember.getOrDefault(member, 0);
    }
}
