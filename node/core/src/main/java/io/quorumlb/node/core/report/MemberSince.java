package io.quorumlb.node.core.report;

import io.quorumlb.consensus.pool.PoolGeneration;
import java.util.List;
import java.util.Optional;

/**
 * The time at which a member began or ceased to take traffic.
 *
 * @param millis since the epoch
 * @param older true if the change precedes the retained generations, and thus this time
 */
public record MemberSince(long millis, boolean older) {
    /**
     * Returns the time for a member; empty if it is unknown.
     *
     * @param history the generations of its pool, oldest first
     */
    public static Optional<MemberSince> of(List<PoolGeneration> history, int memberId) {
        Optional<Boolean> current = history.isEmpty() ? Optional.empty() : serves(history.getLast(), memberId);
        if (current.isEmpty()) {
            return Optional.empty();
        }
        int first = history.size() - 1;
        while (first > 0 && serves(history.get(first - 1), memberId).equals(current)) {
            first--;
        }
        PoolGeneration generation = history.get(first);
        return Optional.of(new MemberSince(generation.committedMillis(), first == 0 && generation.number() > 1))
                .filter(since -> since.millis() > 0);
    }

    /** Returns whether a member has a weight; empty if the generation lacks it. */
    private static Optional<Boolean> serves(PoolGeneration generation, int memberId) {
        return generation.members().stream()
                .filter(member -> member.id() == memberId)
                .findFirst()
                .map(member -> member.effectiveWeight() > 0);
    }
}
