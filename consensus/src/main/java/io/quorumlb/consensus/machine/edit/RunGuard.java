package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.revision.MemberClaim;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.EmptyPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a run may drain members. A member counts as remaining only if it is in the current table and not
 * drained, so the check sees concurrent drains that no generation reflects yet.
 */
final class RunGuard {
    private static final String FIELD = "step.members";
    private static final int ALL = 100;
    private static final int NAMES_MAX = 5;

    private RunGuard() {}

    /** Returns the first rejection by the members' pools or their linked pools: IN_USE if waiting can help, else LIMIT. */
    static Optional<Rejected> check(ClusterState state, String run, List<Member> leaving, int concurrentMax) {
        SortedMap<Integer, List<Member>> byPool = new TreeMap<>();
        leaving.stream()
                .flatMap(
                        member -> Stream.concat(Stream.of(member), FollowedPool.copies(state.model(), member).stream()))
                .forEach(member -> byPool.computeIfAbsent(member.poolId(), _ -> new ArrayList<>())
                        .add(member));
        return byPool.entrySet().stream()
                .flatMap(entry -> state
                        .model()
                        .pools()
                        .find(entry.getKey())
                        .flatMap(pool -> checkConcurrency(state, pool, run, concurrentMax)
                                .or(() -> state.generation(pool.id())
                                        .flatMap(current -> checkPool(state, pool, current, entry.getValue()))))
                        .stream())
                .findFirst();
    }

    private static Optional<Rejected> checkConcurrency(ClusterState state, Pool pool, String run, int concurrentMax) {
        SortedMap<String, MemberClaim> others = new TreeMap<>();
        state.model().presentMembersOf(pool.id()).stream()
                .flatMap(member -> state.timers().of(member.id()).claim().stream())
                .filter(claim -> claim.isInProgress() && !claim.run().equals(run))
                .forEach(claim -> others.put(claim.run(), claim));
        if (others.isEmpty() || others.size() < concurrentMax) {
            return Optional.empty();
        }
        MemberClaim first = others.firstEntry().getValue();
        return Optional.of(new Rejected(
                Cause.IN_USE,
                FIELD,
                "%s has a member of pool '%s' out, and max_concurrent is %d: %s"
                        .formatted(first.describe(), pool.name(), concurrentMax, MemberRuns.advice(first))));
    }

    private static Optional<Rejected> checkPool(
            ClusterState state, Pool pool, PoolGeneration current, List<Member> leaving) {
        if (state.overriddenGuards(pool).contains(Guard.DISRUPTION)) {
            return Optional.empty();
        }
        if (!state.supports(Feature.RUN_OUTAGE_GUARD)) {
            return checkCapacity(state, pool, current, leaving);
        }
        List<Member> candidates = state.model().presentMembersOf(pool.id()).stream()
                .filter(state::wantsTraffic)
                .toList();
        SortedSet<Integer> leavingIds = ids(leaving);
        List<Member> remaining = candidates.stream()
                .filter(member -> !leavingIds.contains(member.id()))
                .toList();
        return checkCapacity(state, pool, current.unadjusted(), leaving)
                .or(() -> remaining.size() == candidates.size()
                        ? Optional.empty()
                        : checkEmptyPool(state, pool, leaving, remaining)
                                .or(() -> checkPanic(pool, current, leaving, remaining)));
    }

    /** The table of an empty pool names no member, but the pool still depends on those that will end the outage. */
    private static Optional<Rejected> checkEmptyPool(
            ClusterState state, Pool pool, List<Member> leaving, List<Member> remaining) {
        if (!state.empty(pool.id())) {
            return Optional.empty();
        }
        if (state.model().listenersOf(pool.id()).stream()
                .anyMatch(listener -> listener.whenEmpty() instanceof EmptyPolicy.FailOpen)) {
            return reject(
                    Cause.IN_USE,
                    pool,
                    leaving,
                    "cut connections of pool '%s', which is failing open".formatted(pool.name()),
                    "wait for the pool to recover");
        }
        Optional<PoolGeneration> lastServed = state.history().getOrDefault(pool.id(), List.of()).reversed().stream()
                .filter(generation -> !generation.eligible().isEmpty())
                .findFirst();
        if (lastServed.isEmpty()) {
            return Optional.empty();
        }
        if (pool.singlePrimary()) {
            return reject(
                    Cause.IN_USE,
                    pool,
                    leaving,
                    "take a candidate from pool '%s', which has no primary".formatted(pool.name()),
                    "wait for a primary");
        }
        Predicate<Member> served = member -> lastServed.get().serves(member.id());
        return leaving.stream().anyMatch(served) && remaining.stream().noneMatch(served)
                ? reject(
                        Cause.IN_USE,
                        pool,
                        leaving,
                        "take the last member that served pool '%s'".formatted(pool.name()),
                        "bring another member into service first")
                : Optional.empty();
    }

    /** Draining a healthy member lowers the healthy share of the enabled weight. */
    private static Optional<Rejected> checkPanic(
            Pool pool, PoolGeneration current, List<Member> leaving, List<Member> remaining) {
        if (pool.guards().panic() == 0 || leaving.stream().noneMatch(member -> current.serves(member.id()))) {
            return Optional.empty();
        }
        List<Member> down = remaining.stream()
                .filter(member -> member.ceiling() > 0 && !current.serves(member.id()))
                .toList();
        return (weight(remaining) - weight(down)) * ALL < pool.guards().panic() * weight(remaining)
                ? reject(
                        Cause.IN_USE,
                        pool,
                        leaving,
                        "put pool '%s' into panic mode (threshold %d %%)"
                                .formatted(pool.name(), pool.guards().panic()),
                        "wait for %s to serve".formatted(names(down)))
                : Optional.empty();
    }

    private static Optional<Rejected> checkCapacity(
            ClusterState state, Pool pool, PoolGeneration current, List<Member> leaving) {
        SortedSet<Integer> serving = new TreeSet<>();
        current.eligible().forEach(member -> serving.add(member.id()));
        if (leaving.stream().noneMatch(member -> serving.contains(member.id()))) {
            return Optional.empty();
        }
        SortedSet<Integer> leavingIds = ids(leaving);
        SortedSet<Integer> staying = new TreeSet<>();
        List<Member> expectedBack = new ArrayList<>();
        for (Member member : state.model().presentMembersOf(pool.id())) {
            if (leavingIds.contains(member.id())) {
                continue;
            }
            if (state.acceptsTraffic(member) && member.ceiling() > 0 && serving.contains(member.id())) {
                staying.add(member.id());
            } else if (member.acceptsTraffic() || isOutForRun(state, member)) {
                expectedBack.add(member);
            }
        }
        int moved = DeletionGuard.moved(current, staying);
        if (!staying.isEmpty() && (long) moved * ALL <= (long) pool.guards().movedMax() * current.slots()) {
            return Optional.empty();
        }
        String effect = staying.isEmpty()
                ? "leave pool '%s' without a serving member".formatted(pool.name())
                : "move %d of %d slots of pool '%s' (limit %d %%)"
                        .formatted(
                                moved,
                                current.slots(),
                                pool.name(),
                                pool.guards().movedMax());
        String remedy;
        if (expectedBack.isEmpty()) {
            remedy = "bring another member into service first";
        } else if (pool.singlePrimary()) {
            effect = "take the primary from pool '%s'".formatted(pool.name());
            remedy = "switch to another primary first, for example with 'lbctl pool promote %s MEMBER'"
                    .formatted(pool.name());
        } else {
            remedy = "wait for %s to serve".formatted(names(expectedBack));
        }
        return reject(expectedBack.isEmpty() ? Cause.LIMIT : Cause.IN_USE, pool, leaving, effect, remedy);
    }

    private static Optional<Rejected> reject(
            Cause cause, Pool pool, List<Member> leaving, String effect, String remedy) {
        return Optional.of(new Rejected(
                cause,
                FIELD,
                "%s: draining %s would %s: %s, or run 'lbctl pool override %s --guard disruption' to allow this once"
                        .formatted(Guard.DISRUPTION.code(), names(leaving), effect, remedy, pool.name())));
    }

    private static boolean isOutForRun(ClusterState state, Member member) {
        return state.timers()
                .of(state.model(), member)
                .claim()
                .filter(claim -> !claim.stopped() && claim.drainedByRun())
                .isPresent();
    }

    private static SortedSet<Integer> ids(List<Member> members) {
        return members.stream().map(Member::id).collect(Collectors.toCollection(TreeSet::new));
    }

    private static long weight(List<Member> members) {
        return members.stream().mapToLong(Member::weight).sum();
    }

    private static String names(List<Member> members) {
        return members.stream().limit(NAMES_MAX).map(Member::name).collect(Collectors.joining(", "))
                + (members.size() > NAMES_MAX ? " and %d more".formatted(members.size() - NAMES_MAX) : "");
    }
}
