package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.Outcome.Refused;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableRefusal;
import io.quorumlb.net.EmptyPolicy;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Applies pool edits. Members and generations are handled elsewhere. */
public final class Pools {
    /** The first feature level at which a changed monitor goes through a trial before it can empty a pool. */
    private static final int MONITOR_TRIED_SINCE = 1;

    /** The first feature level at which the total slot count is limited. */
    private static final int SLOTS_LIMITED_SINCE = 1;

    /**
     * The maximum total slot count of all pools. Each slot is a flow in every switch, and a node reads all flows back
     * when it starts.
     */
    public static final long SLOTS_MAX = 1 << 19;

    /**
     * The time after which an upgrade is abandoned unless the nodes agree. They normally need seconds, but an absent
     * node may need minutes.
     */
    private static final long UPGRADE_MILLIS = 600_000;

    private Pools() {}

    static Outcome create(Draft draft, Pool pool) {
        if (draft.pool(pool.name()).isPresent()) {
            return Refusal.exists("pool.name", "pool '%s'".formatted(pool.name()));
        }
        return draft.nextId(ObjectKind.POOL).isEmpty()
                ? Refusal.idsUsedUp("pool")
                : Edits.made(draft.add(pool.withMonitorUntried(false).withUpgrade(Optional.empty())));
    }

    /** Records a pending upgrade. A pool without a generation has no traffic to protect, so it changes at once. */
    static Outcome prepareUpgrade(Draft draft, Command.PreparePoolUpgrade asked) {
        if (!SlotTable.allowsSlots(asked.slots())) {
            return Refusal.invalid("pool.slots", new TableRefusal.SlotsNotAllowed(asked.slots()).message());
        }
        Optional<Pool> found = draft.pool(asked.pool());
        if (found.isEmpty()) {
            return missing(asked.pool());
        }
        Pool present = found.get();
        Pool next = present.withTable(asked.algorithm(), asked.slots());
        ClusterState before = draft.before();
        if (next.equals(present.withUpgrade(Optional.empty()))) {
            draft.resize(next);
            return Edits.made(present.id());
        }
        Optional<Refused> undefined = PoolMembers.undefined(next, before.model().membersOf(present.id()));
        if (undefined.isPresent()) {
            return undefined.get();
        }
        if (before.generation(present.id()).isEmpty()) {
            draft.resize(next);
        } else {
            long until = MemberTimers.later(before.requests().clockMillis(), UPGRADE_MILLIS);
            // The entry creates exactly one revision, whatever else it changes.
            draft.resize(present.withUpgrade(
                    Optional.of(new PoolUpgrade(asked.algorithm(), asked.slots(), before.revision() + 1, until))));
        }
        return Edits.made(present.id());
    }

    static Outcome cancelUpgrade(Draft draft, String name) {
        Optional<Pool> idle = draft.pool(name).filter(pool -> pool.upgrade().isEmpty());
        return idle.isPresent()
                ? new Refused(
                        Outcome.Cause.STALE,
                        "pool.upgrade",
                        "pool '%s' has no pending upgrade: it uses algorithm %s and %d slots"
                                .formatted(
                                        name, idle.get().algorithm(), idle.get().slots()))
                : changed(draft, name, pool -> pool.withUpgrade(Optional.empty()));
    }

    /** Drops the pending upgrades that have expired. Returns the same state if there are none. */
    static ClusterState withoutOldUpgrades(ClusterState state) {
        long clock = state.requests().clockMillis();
        List<Pool> late = state.model().pools().values().stream()
                .filter(pool -> pool.upgrade()
                        .filter(upgrade -> upgrade.untilMillis() <= clock)
                        .isPresent())
                .toList();
        if (late.isEmpty()) {
            return state;
        }
        Model model = state.model();
        for (Pool pool : late) {
            model = model.with(pool.withUpgrade(Optional.empty()));
        }
        return state.configured(model, state.lastIds());
    }

    static Outcome setMonitor(Draft draft, String name, HealthMonitor monitor) {
        return changed(
                draft,
                name,
                pool -> pool.withMonitor(monitor)
                        .withMonitorUntried(pool.monitorUntried() || leavesUntried(draft.before(), pool, monitor)));
    }

    /**
     * Returns true if eligible members have passed only the old monitor, so their results under the new one are
     * unknown.
     */
    private static boolean leavesUntried(ClusterState before, Pool pool, HealthMonitor monitor) {
        return before.featureLevel() >= MONITOR_TRIED_SINCE
                && !monitor.equals(pool.monitor())
                && before.generation(pool.id())
                        .filter(generation -> !generation.eligible().isEmpty())
                        .isPresent();
    }

    static Outcome setGuards(Draft draft, String name, PoolGuards guards) {
        return changed(draft, name, pool -> pool.withGuards(guards));
    }

    static Outcome setMinEligible(Draft draft, String name, int minEligible) {
        if (minEligible < 1 || minEligible > Pool.MIN_ELIGIBLE_MAX) {
            return Refusal.invalid(
                    "pool.min_eligible",
                    "min_eligible %d of pool '%s' is outside 1..%d"
                            .formatted(minEligible, name, Pool.MIN_ELIGIBLE_MAX));
        }
        return changed(draft, name, pool -> pool.withMinEligible(minEligible));
    }

    static Outcome setFollow(Draft draft, String name, Optional<FollowedPool> follow) {
        Optional<Pool> pool = draft.pool(name);
        pool.filter(it -> !it.follow().equals(follow)).ifPresent(it -> draft.putFollowing(it.withFollow(follow)));
        return pool.map(it -> Edits.made(it.id())).orElseGet(() -> missing(name));
    }

    private static Outcome changed(Draft draft, String name, UnaryOperator<Pool> change) {
        Optional<Pool> pool = draft.pool(name);
        pool.map(change).ifPresent(draft::put);
        return pool.map(it -> Edits.made(it.id())).orElseGet(() -> missing(name));
    }

    static Outcome delete(Draft draft, String name) {
        Optional<Pool> pool = draft.pool(name);
        pool.ifPresent(draft::remove);
        return pool.map(it -> Edits.made(it.id())).orElseGet(() -> missing(name));
    }

    private static Outcome missing(String name) {
        return Refusal.notFound("pool.name", "pool '%s'".formatted(name));
    }

    /** Rejects the deletion of a pool that a listener, a linked pool or a member still uses. */
    static Optional<Refused> used(Model next, Pool gone) {
        String text = "pool '%s'".formatted(gone.name());
        Optional<Refused> served = next.listenersOf(gone.id()).stream()
                .findFirst()
                .map(listener -> Refusal.inUse(text, "listener '%s'".formatted(listener.name())));
        return served.or(() -> next.pool(gone.name()).isPresent()
                        ? Optional.empty()
                        : fallback(next, gone, text).or(() -> Followers.needing(next, gone)))
                .or(() -> next.presentMembersOf(gone.id()).stream()
                        .findFirst()
                        .map(member -> Refusal.inUse(text, "member '%s'".formatted(member.name()))));
    }

    /** Rejects a configuration that exceeds the slot limit and has more slots than before. */
    static Optional<Refused> tooManySlots(ClusterState before, Model next) {
        if (before.featureLevel() < SLOTS_LIMITED_SINCE) {
            return Optional.empty();
        }
        long slots = slots(next);
        return slots > SLOTS_MAX && slots > slots(before.model())
                ? Optional.of(Refusal.limit(
                        "pool.slots",
                        "all pools together would have %d slots (pools with a fail-open listener count twice), at most %d are allowed: use fewer slots or delete pools"
                                .formatted(slots, SLOTS_MAX)))
                : Optional.empty();
    }

    /** Returns the total slot count of all pools. A pool with a fail-open listener counts twice. */
    public static long slots(Model model) {
        SortedSet<Integer> twice = new TreeSet<>();
        model.listeners().values().stream()
                .filter(listener -> listener.whenEmpty() instanceof EmptyPolicy.FailOpen)
                .forEach(listener -> twice.add(listener.poolId()));
        return model.pools().values().stream()
                .mapToLong(pool -> (long) Math.max(
                                pool.slots(),
                                pool.upgrade().map(PoolUpgrade::slots).orElse(0))
                        * (twice.contains(pool.id()) ? 2 : 1))
                .sum();
    }

    private static Optional<Refused> fallback(Model next, Pool gone, String text) {
        return next.listenersFallingBackTo(gone.name()).stream()
                .findFirst()
                .map(listener -> Refusal.inUse(text, "listener '%s' as its fallback pool".formatted(listener.name())));
    }
}
