package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.Outcome.Refused;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.Movement;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/**
 * Keeps deletions from taking more out of a table at once than {@link Guard#DISRUPTION} lets a drain take, and listeners from going to a
 * pool where nobody serves them. A drain is accepted and waits; a deleted member has no address left to send packets to, so its deletion
 * is refused instead.
 */
final class DeletionGuard {
    /** The first feature level that asks the guard. */
    private static final int SINCE = 1;

    private static final int ALL = 100;

    /** More names say no more. */
    private static final int NAMES_MAX = 5;

    private DeletionGuard() {}

    /**
     * Returns why members of a pool may not be deleted now; empty if they may, and if nobody's packets come to
     * the pool before or after.
     *
     * @param before the state with them
     * @param next the configuration without them
     */
    static Optional<Refused> refusal(ClusterState before, Model next, Pool pool) {
        Optional<PoolGeneration> current = before.generation(pool.id());
        if (before.featureLevel() < SINCE
                || current.isEmpty()
                || pool.overridden(Guard.DISRUPTION, current.get().number())
                || before.model().listenersReaching(pool.id()).isEmpty()
                || next.listenersReaching(pool.id()).isEmpty()) {
            return Optional.empty();
        }
        PoolGeneration serving = current.get();
        SortedSet<Integer> present = new TreeSet<>();
        next.presentMembersOf(pool.id()).forEach(member -> present.add(member.id()));
        List<TableMember> leaving = serving.eligible().stream()
                .filter(member -> !present.contains(member.id()))
                .toList();
        if (leaving.isEmpty()) {
            return Optional.empty();
        }
        int moved = moved(serving, present);
        return (long) moved * ALL > (long) pool.guards().movedMax() * serving.slots()
                ? Optional.of(refusal(before.model(), pool, serving, leaving, moved))
                : Optional.empty();
    }

    /** Returns the first listener that would move from a pool with eligible members to one without. */
    static Optional<Checks.Finding> firstDesertion(Draft draft, Model next) {
        SortedMap<Integer, Integer> eligible = new TreeMap<>();
        IntUnaryOperator serving = pool -> eligible.computeIfAbsent(pool, _ -> serving(draft.before(), pool));
        return draft.firstFinding(
                draft.touched().listeners,
                next.listeners(),
                listener -> desertion(draft.before(), next, listener, serving));
    }

    private static Optional<Refused> desertion(
            ClusterState before, Model next, Listener listener, IntUnaryOperator serving) {
        Listener present = before.model().listeners().get(listener.id());
        Pool pool = next.pools().get(listener.poolId());
        if (before.featureLevel() < SINCE
                || present == null
                || pool == null
                || present.poolId() == pool.id()
                || serving.applyAsInt(present.poolId()) == 0
                || serving.applyAsInt(pool.id()) > 0
                || pool.overridden(Guard.DISRUPTION, before.generationNumber(pool.id()))) {
            return Optional.empty();
        }
        return Optional.of(Refusal.limit(
                "listener.pool",
                ("%s: nobody in pool '%s' takes traffic, %d members of the present pool do, and listener '%s' would lose"
                                + " them: have members of '%s' take traffic first; 'lbctl pool override %s --guard"
                                + " disruption' lets it pass once")
                        .formatted(
                                Guard.DISRUPTION.code(),
                                pool.name(),
                                serving(before, present.poolId()),
                                listener.name(),
                                pool.name(),
                                pool.name())));
    }

    private static int serving(ClusterState state, int pool) {
        return state.generation(pool)
                .map(PoolGeneration::eligible)
                .orElse(List.of())
                .size();
    }

    /** What had no owner disturbs nobody. */
    private static int moved(PoolGeneration serving, SortedSet<Integer> present) {
        List<TableMember> staying = serving.members().stream()
                .map(member -> present.contains(member.id())
                        ? member
                        : new TableMember(member.id(), member.key(), member.weight(), 0))
                .toList();
        PoolDefinition after = PoolDefinition.of(serving.algorithm(), serving.poolId(), serving.slots(), staying);
        return Movement.between(serving.build(), TableCache.of(after)).transfers().stream()
                .filter(transfer -> transfer.from() != SlotTable.NOBODY)
                .mapToInt(Movement.Transfer::slots)
                .sum();
    }

    private static Refused refusal(
            Model model, Pool pool, PoolGeneration serving, List<TableMember> leaving, int moved) {
        List<TableMember> left = serving.eligible().stream()
                .filter(member -> !leaving.contains(member))
                .toList();
        return Refusal.limit(
                "member.name",
                ("%s: deleting %s would move %d of %d slots of pool '%s', more than %d %%, and leave %s to take"
                                + " traffic: have others take traffic first; 'lbctl pool override %s --guard disruption'"
                                + " lets it pass once")
                        .formatted(
                                Guard.DISRUPTION.code(),
                                names(model, leaving),
                                moved,
                                serving.slots(),
                                pool.name(),
                                pool.guards().movedMax(),
                                left.isEmpty() ? "nobody" : names(model, left),
                                pool.name()));
    }

    private static String names(Model model, List<TableMember> members) {
        String first = members.stream()
                .limit(NAMES_MAX)
                .map(member -> model.members()
                        .find(member.id())
                        .map(Member::name)
                        .orElseGet(() -> member.key().toString()))
                .collect(Collectors.joining(", "));
        int more = members.size() - NAMES_MAX;
        return more > 0 ? "%s and %d more".formatted(first, more) : first;
    }
}
