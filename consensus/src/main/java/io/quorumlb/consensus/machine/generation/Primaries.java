package io.quorumlb.consensus.machine.generation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CommitGeneration;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Primacy;
import io.quorumlb.maglev.TableMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The state machine's rules for single-primary pools. A generation has at most one member with traffic, and a
 * <em>fence</em>, a generation without any, lies between two primaries. The leader decides when a fence may end.
 */
public final class Primaries {
    private Primaries() {}

    /**
     * Describes how a generation with these members would bypass the fence; empty if it does not.
     *
     * @param planned the pool as the generation's plan saw it
     */
    static Optional<String> violation(ClusterState state, Model planned, Pool pool, List<TableMember> members) {
        if (!pool.singlePrimary()) {
            return Optional.empty();
        }
        List<Integer> serving = members.stream()
                .filter(member -> member.effectiveWeight() > 0)
                .map(TableMember::id)
                .toList();
        if (serving.size() > 1) {
            return Optional.of("single-primary pool '%s' cannot have %d members with traffic"
                    .formatted(pool.name(), serving.size()));
        }
        Optional<PoolGeneration> current = state.generation(pool.id());
        if (serving.isEmpty()
                || current.filter(last -> last.serves(serving.getFirst())).isPresent()) {
            return Optional.empty();
        }
        boolean fenced = current.flatMap(PoolGeneration::primacy)
                .filter(primacy -> primacy.fence() > 0)
                .isPresent();
        // The plan of an ordinary pool has not waited for the fence.
        return fenced
                        && planned.pools()
                                .find(pool.id())
                                .filter(Pool::singlePrimary)
                                .isPresent()
                ? Optional.empty()
                : Optional.of("single-primary pool '%s' admits a member only after a fence".formatted(pool.name()));
    }

    /** Returns the primacy of the pool's next generation; empty for an ordinary pool. */
    static Optional<Primacy> next(ClusterState state, Pool pool, List<TableMember> members) {
        if (!pool.singlePrimary()) {
            return Optional.empty();
        }
        Optional<PoolGeneration> current = state.generation(pool.id());
        Primacy before = current.flatMap(PoolGeneration::primacy).orElse(new Primacy(0, 0, current.isPresent()));
        if (members.stream().anyMatch(member -> member.effectiveWeight() > 0)) {
            return Optional.of(new Primacy(0, 0, before.unleased()));
        }
        return Optional.of(
                before.fence() > 0 ? before : new Primacy(state.generationNumber(pool.id()) + 1, 0, before.unleased()));
    }

    /** Commits the fence of an operator's promotion. Changes nothing if the member is the primary. */
    public static ApplyResult promote(ClusterState state, Command.PromoteMember promote) {
        Pool pool = state.model().pool(promote.pool()).orElse(null);
        if (pool == null) {
            return ApplyResults.notFound(state, "pool", ObjectRef.pool(promote.pool()));
        }
        if (!pool.singlePrimary()) {
            return ApplyResults.rejected(
                    state,
                    Cause.INVALID,
                    "pool",
                    "pool '%1$s' has no primary to change: make it a single-primary pool with 'lbctl pool set %1$s --single-primary'"
                            .formatted(pool.name()));
        }
        Optional<Member> member = state.model().presentMembersOf(pool.id()).stream()
                .filter(present -> present.name().equals(promote.member()))
                .findFirst();
        if (member.isEmpty()) {
            return ApplyResults.notFound(state, "member", ObjectRef.member(pool.name(), promote.member()));
        }
        Optional<PoolGeneration> current =
                state.generation(pool.id()).filter(last -> last.number() == promote.generation());
        if (current.isEmpty()) {
            return ApplyResults.rejected(
                    state,
                    Cause.STALE,
                    "pool",
                    "pool '%s' has changed during the promotion: check 'lbctl pool history %s', and promote again"
                            .formatted(pool.name(), pool.name()));
        }
        return current.get().primary().equals(Optional.of(member.get().id()))
                ? new ApplyResult(state, new Outcome.Done(pool.id(), state.revision()))
                : fence(state, current.get(), member.get().id(), promote.member() + " promoted by an operator");
    }

    /** Commits a generation with the same table, from which on an expired lease fences a node. */
    public static ApplyResult confirmLeases(ClusterState state, Command.ConfirmLeases confirm) {
        return state.generation(confirm.poolId())
                .filter(last ->
                        last.number() == confirm.generation() && last.primacy().isPresent())
                .map(last -> commit(
                        state,
                        CommitGeneration.repeating(last, state.revision(), "every node forwards under its lease"),
                        primacy -> new Primacy(primacy.fence(), primacy.successor(), false)))
                .orElseGet(() -> ApplyResults.rejected(
                        state,
                        Cause.STALE,
                        "generation",
                        "generation %d of pool %d is not the current one"
                                .formatted(confirm.generation(), confirm.poolId())));
    }

    /**
     * Fences every primary of a restored state, because the former cluster may have had another. Each is admitted
     * again if it is still healthy.
     */
    public static ClusterState fenceAll(ClusterState restored) {
        ClusterState state = restored;
        for (int id : Pool.SINGLE_PRIMARY.ids(restored.model().pools())) {
            Optional<PoolGeneration> last = restored.generation(id);
            Optional<Integer> primary = last.flatMap(PoolGeneration::primary);
            if (primary.isPresent()) {
                state = fence(state, last.orElseThrow(), primary.get(), "the cluster was restored")
                        .state();
            }
        }
        return state;
    }

    private static ApplyResult fence(ClusterState state, PoolGeneration last, int successor, String reason) {
        List<TableMember> none = last.members().stream()
                .map(member -> new TableMember(member.id(), member.key(), member.weight(), 0))
                .toList();
        CommitGeneration fence = CommitGeneration.repeating(last, state.revision(), reason)
                .with()
                .effectiveWeights(new TreeMap<>())
                .expected(last.withMembers(none).build().digest())
                .cause(GenerationCause.CONFIGURATION)
                .build();
        return commit(state, fence, primacy -> new Primacy(primacy.fence(), successor, primacy.unleased()));
    }

    private static ApplyResult commit(ClusterState state, CommitGeneration commit, UnaryOperator<Primacy> change) {
        long millis = Math.max(
                state.requests().clockMillis(),
                state.generation(commit.poolId()).orElseThrow().committedMillis());
        ApplyResult result = GenerationCommits.commit(state, commit.withAtMillis(millis));
        if (result.outcome() instanceof Outcome.Rejected) {
            return result;
        }
        List<PoolGeneration> history =
                new ArrayList<>(result.state().history().getOrDefault(commit.poolId(), List.of()));
        PoolGeneration added = history.removeLast();
        history.add(added.withPrimacy(added.primacy().map(change)));
        return new ApplyResult(
                result.state().withHistory(result.state().history().with(commit.poolId(), List.copyOf(history))),
                result.outcome());
    }
}
