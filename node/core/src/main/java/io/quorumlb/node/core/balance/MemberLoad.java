package io.quorumlb.node.core.balance;

import io.quorumlb.consensus.pool.LoadWeights;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The load of one eligible member.
 *
 * @param weight its effective weight, 1..1000
 * @param limit its connection limit; 0 for none
 * @param atLeast the highest count that a quorum of the voters reaches
 * @param atMost the lowest count that a quorum does not exceed, and no less than {@code atLeast}
 * @param tableWeight its weight in the current table, which decides its share of the new connections
 */
record MemberLoad(int id, int weight, int limit, int atLeast, int atMost, int tableWeight) {
    /** A full member reopens after it has lost this part of its limit. */
    private static final int REOPEN_DIVISOR = 10;

    /** Returns the IDs of the full members. That state needs a quorum both to begin and to last. */
    static SortedSet<Integer> fullOf(List<MemberLoad> members, LoadWeights committed) {
        return members.stream()
                .filter(member -> member.isFull(committed.full().contains(member.id())))
                .map(MemberLoad::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isFull(boolean wasFull) {
        return limit > 0 && atLeast > limit - (wasFull ? Math.max(1, limit / REOPEN_DIVISOR) : 1);
    }

    /** Returns the count that is nearest to the target among those that a quorum supports. */
    double countNearest(double target) {
        return Math.clamp(target, atLeast, atMost);
    }
}
