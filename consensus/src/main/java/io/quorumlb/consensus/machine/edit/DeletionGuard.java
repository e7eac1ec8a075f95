package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.feature.Feature;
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
 * Applies the {@link Guard#DISRUPTION} limit to member deletions, and keeps a listener from moving to a pool without
 * eligible members. An excessive drain is accepted and held back. A deleted member has no address left to forward to,
 * so an excessive deletion is rejected instead.
 */
final class DeletionGuard {
    private static final int ALL = 100;

    /** The maximum number of member names in a message. */
    private static final int NAMES_MAX = 5;

    private DeletionGuard() {}

    /**
     * Rejects deletions that would move too many of a pool's slots. Always passes if no listener reaches the pool
     * before or after the change.
     *
     * @param before the state before the deletions
     * @param next the configuration after the deletions
     */
    static Optional<Rejected> check(ClusterState before, Model next, Pool pool) {
        Optional<PoolGeneration> current = before.generation(pool.id());
        if (!before.supports(Feature.DELETION_GUARD)
                || current.isEmpty()
                || before.overriddenGuards(pool).contains(Guard.DISRUPTION)
                || before.model().listenersReaching(pool.id()).isEmpty()
                || next.listenersReaching(pool.id()).isEmpty()) {
            return Optional.empty();
        }
        PoolGeneration serving = current.get().unadjusted();
        SortedSet<Integer> present = new TreeSet<>();
        next.membersOf(pool.id()).stream()
                .filter(member -> !member.retired() || OutgoingMembers.contains(before, member))
                .forEach(member -> present.add(member.id()));
        List<TableMember> leaving = serving.eligible().stream()
                .filter(member -> !present.contains(member.id()))
                .toList();
        if (leaving.isEmpty()) {
            return Optional.empty();
        }
        int moved = moved(serving, present);
        return (long) moved * ALL > (long) pool.guards().movedMax() * serving.slots()
                ? Optional.of(check(before.model(), pool, serving, leaving, moved))
                : Optional.empty();
    }

    /** Returns the first listener that would move from a pool with eligible members to one without. */
    static Optional<ConfigValidator.ValidationError> checkListenerMoves(ConfigTransaction transaction, Model next) {
        SortedMap<Integer, Integer> eligible = new TreeMap<>();
        IntUnaryOperator serving = pool -> eligible.computeIfAbsent(pool, _ -> serving(transaction.before(), pool));
        return transaction.firstError(
                transaction.touched().listeners,
                next.listeners(),
                listener -> checkListenerMove(transaction.before(), next, listener, serving));
    }

    private static Optional<Rejected> checkListenerMove(
            ClusterState before, Model next, Listener listener, IntUnaryOperator serving) {
        Listener present = before.model().listeners().get(listener.id());
        Pool pool = next.pools().get(listener.poolId());
        if (!before.supports(Feature.DELETION_GUARD)
                || present == null
                || pool == null
                || present.poolId() == pool.id()
                // Only a listener with a new port gets a new port pool.
                || (pool.portPool() && !before.model().pools().containsKey(pool.id()))
                || serving.applyAsInt(present.poolId()) == 0
                || serving.applyAsInt(pool.id()) > 0
                || before.overriddenGuards(pool).contains(Guard.DISRUPTION)) {
            return Optional.empty();
        }
        return Optional.of(Rejections.limit(
                "listener.pool",
                ("%s: pool '%s' has no eligible members, and the %d eligible members of the current pool would stop serving listener '%s':"
                                + " wait until '%s' has eligible members, or run 'lbctl pool override %s --guard"
                                + " disruption' to allow this once")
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

    /** Counts the slots that would move, ignoring those that had no owner. */
    static int moved(PoolGeneration serving, SortedSet<Integer> present) {
        List<TableMember> staying = serving.members().stream()
                .map(member -> present.contains(member.id())
                        ? member
                        : new TableMember(member.id(), member.key(), member.weight(), 0))
                .toList();
        PoolDefinition after = PoolDefinition.of(serving.algorithm(), serving.poolId(), serving.slots(), staying);
        return Movement.between(serving.build(), TableCache.of(after)).transfers().stream()
                .filter(transfer -> transfer.from() != SlotTable.NO_OWNER)
                .mapToInt(Movement.Transfer::slots)
                .sum();
    }

    private static Rejected check(
            Model model, Pool pool, PoolGeneration serving, List<TableMember> leaving, int moved) {
        if (pool.singlePrimary()) {
            return Rejections.limit(
                    "member.name",
                    "%s: %s is the primary of pool '%s': promote another member with 'lbctl pool promote', or run 'lbctl pool override %s --guard disruption' to allow the deletion once"
                            .formatted(Guard.DISRUPTION.code(), names(model, leaving), pool.name(), pool.name()));
        }
        List<TableMember> left = serving.eligible().stream()
                .filter(member -> !leaving.contains(member))
                .toList();
        return Rejections.limit(
                "member.name",
                ("%s: deleting %s would move %d of %d slots of pool '%s' (limit %d %%) and leave %s to receive"
                                + " traffic: bring other members into service first, or run 'lbctl pool override %s --guard disruption'"
                                + " to allow this once")
                        .formatted(
                                Guard.DISRUPTION.code(),
                                names(model, leaving),
                                moved,
                                serving.slots(),
                                pool.name(),
                                pool.guards().movedMax(),
                                left.isEmpty() ? "no member" : names(model, left),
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
