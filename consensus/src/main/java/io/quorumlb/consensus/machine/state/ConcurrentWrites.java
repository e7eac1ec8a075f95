package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.machine.command.Command.CommitGeneration;
import io.quorumlb.consensus.machine.command.Command.CommitGeneration.Basis;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.feature.Feature;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides whether a leader's proposal is still valid after writes that were committed while it was in flight.
 *
 * <p>With {@link Feature#CONCURRENT_WRITES}, a generation is built from the revision that it was planned from,
 * as if it had been committed just before those writes; the next generation reflects them. It is rejected only if it
 * would undo one of the writes. A generation with basis {@link Basis#PREVIOUS} that only removes members undoes none,
 * so no write load can keep a dead member in the table.
 */
public final class ConcurrentWrites {
    private ConcurrentWrites() {}

    /** Returns true if the cluster's feature level lets proposals survive concurrent writes. */
    public static boolean tolerated(ClusterState state) {
        return state.supports(Feature.CONCURRENT_WRITES);
    }

    /** Returns a model with the pool and its members as they were planned; empty if that revision cannot be used. */
    public static Optional<Model> plannedPool(ClusterState state, CommitGeneration commit) {
        return commit.revision() == state.revision() || tolerated(state)
                ? state.revisions().poolAt(state.configuration(), commit.poolId(), commit.revision())
                : Optional.empty();
    }

    /**
     * Describes the write that the generation would undo, or returns empty if there is none.
     *
     * @param planned the pool and its members as of the generation's revision
     * @param pool the generation's pool in the current state
     */
    public static Optional<String> conflict(ClusterState state, Model planned, Pool pool, CommitGeneration commit) {
        if (commit.revision() == state.revision()) {
            return Optional.empty();
        }
        Pool plannedPool = planned.pools().get(pool.id());
        if (plannedPool == null) {
            return Optional.of("the pool was created");
        }
        if (plannedPool.algorithm() != pool.algorithm() || plannedPool.slots() != pool.slots()) {
            return Optional.of("the pool's algorithm or slot count changed");
        }
        if (commit.basis() == Basis.UPGRADE && !plannedPool.upgrade().equals(pool.upgrade())) {
            return Optional.of("the pool's upgrade changed");
        }
        SortedSet<Integer> serving = new TreeSet<>();
        state.generation(pool.id())
                .map(PoolGeneration::eligible)
                .orElse(List.of())
                .forEach(member -> serving.add(member.id()));
        SortedSet<Integer> proposed = new TreeSet<>(commit.effectiveWeights().keySet());
        proposed.removeIf(member -> commit.effectiveWeights().getOrDefault(member, 0) <= 0);
        boolean healthOnly = commit.basis() == Basis.PREVIOUS && !proposed.equals(serving);
        if (!healthOnly && !plannedPool.override().equals(pool.override())) {
            // The generation would consume an override that its plan did not see.
            return Optional.of("the pool's guards were overridden");
        }
        return proposed.stream()
                .flatMap(id -> planned.members().find(id).stream())
                .flatMap(member -> conflict(state, member, serving, commit.basis()).stream())
                .findFirst();
    }

    /** Checks one member that receives traffic in the proposed generation. */
    private static Optional<String> conflict(
            ClusterState state, Member planned, SortedSet<Integer> serving, Basis basis) {
        Optional<Member> current = state.model()
                .members()
                .find(planned.id())
                .filter(member -> !member.retired() || OutgoingMembers.contains(state, member));
        boolean enters = !serving.contains(planned.id());
        if (current.isEmpty()) {
            // The deletion guard checked the current table, not one with other weights or members.
            return enters || basis == Basis.CONFIGURED
                    ? Optional.of("member '%s' was deleted".formatted(planned.name()))
                    : Optional.empty();
        }
        boolean withdrawn =
                !state.acceptsTraffic(current.get()) || current.get().ceiling() == 0;
        return enters && withdrawn
                ? Optional.of("member '%s' was taken out of traffic".formatted(planned.name()))
                : Optional.empty();
    }
}
