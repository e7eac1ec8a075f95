package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedSet;

/** Decides a member's reported weight by a majority of all voters. Only a voter that sees the member up has a vote. */
public final class WeightVotes {
    /** A member that reports nothing takes its full weight, so that vote ranks above every number. */
    private static final int UNREPORTED = Integer.MAX_VALUE;

    private WeightVotes() {}

    /**
     * Moves a weight as far as a majority agrees: up to the highest value that a majority reports at least, or down to the
     * lowest that a majority reports at most. Voters probe at different times, so they need not agree on one number.
     *
     * @param from the weight so far; empty for none
     * @param fresh the result of {@link Verdicts#fresh}
     */
    public static OptionalInt decide(OptionalInt from, List<Observation> fresh, SortedSet<NodeId> voters) {
        List<Integer> votes = fresh.stream()
                .filter(vote -> vote.health() == Health.UP)
                .map(vote -> vote.reportedWeight().orElse(UNREPORTED))
                .sorted()
                .toList();
        int majority = voters.size() / 2 + 1;
        if (votes.size() < majority) {
            return from;
        }
        int atLeast = votes.get(votes.size() - majority);
        int atMost = votes.get(majority - 1);
        int decided = Math.clamp(from.orElse(UNREPORTED), atLeast, atMost);
        return decided == UNREPORTED ? OptionalInt.empty() : OptionalInt.of(decided);
    }
}
