package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Primacy;
import io.quorumlb.maglev.TableMember;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses the member that a single-primary pool should have as its primary. */
public final class PrimaryChoice {
    private PrimaryChoice() {}

    /**
     * Returns the order of preference, the best first: a member that has traffic, the promoted member, the highest
     * priority, the oldest.
     */
    public static Comparator<Member> order(Optional<PoolGeneration> current) {
        int promoted =
                current.flatMap(PoolGeneration::primacy).map(Primacy::successor).orElse(0);
        Set<Integer> serving = current.stream()
                .flatMap(generation -> generation.eligible().stream())
                .map(TableMember::id)
                .collect(Collectors.toSet());
        return Comparator.comparing((Member member) -> !serving.contains(member.id()))
                .thenComparing(member -> member.id() != promoted)
                .thenComparingInt(member -> -member.priority())
                .thenComparingInt(Member::id);
    }

    /** Returns true if operators allow a member to be the primary. */
    public static boolean isCandidate(ClusterState state, Member member) {
        return state.wantsTraffic(member) && member.ceiling() > 0;
    }

    /**
     * Returns the members that pass their check besides the primary, although only a primary should; empty for other
     * pools. A drained member does not count, because an operator has dealt with it.
     */
    public static List<Member> claimants(ClusterState state, Pool pool, Predicate<Member> isUp) {
        Optional<Integer> primary = state.generation(pool.id()).flatMap(PoolGeneration::primary);
        if (primary.isEmpty() || pool.healthyStandbys()) {
            return List.of();
        }
        List<Member> up = state.model().presentMembersOf(pool.id()).stream()
                .filter(member -> isCandidate(state, member) && isUp.test(member))
                .toList();
        List<Member> others =
                up.stream().filter(member -> member.id() != primary.get()).toList();
        return others.size() < up.size() ? others : List.of();
    }

    /** Describes the claimants and the remedy. */
    public static String describe(Pool pool, List<Member> claimants) {
        return "%s also %s the primary's health check and %s no traffic: demote or drain %s, or run 'lbctl pool set %s --healthy-standbys' if that is normal"
                .formatted(
                        NameLists.of(claimants),
                        claimants.size() == 1 ? "passes" : "pass",
                        claimants.size() == 1 ? "gets" : "get",
                        claimants.size() == 1 ? "it" : "them",
                        pool.name());
    }
}
