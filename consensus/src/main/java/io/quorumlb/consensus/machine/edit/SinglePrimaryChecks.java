package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Rejects the settings and listener changes that could send a single-primary service to two members at once. */
final class SinglePrimaryChecks {
    /** Every node writes the grants of all single-primary pools with each renewal of its lease. */
    private static final int POOLS_MAX = 256;

    private final ConfigTransaction.Touched touched;
    private final ClusterState state;
    private final Model before;
    private final Model next;

    /** The earlier versions of the listeners that the transaction changed or deleted. */
    private final SortedMap<IpAddress, List<Listener>> changedByVip = new TreeMap<>();

    private SinglePrimaryChecks(ConfigTransaction transaction, Model next) {
        this.touched = transaction.touched();
        this.state = transaction.before();
        this.before = state.model();
        this.next = next;
        next.listeners().changedSince(before.listeners()).stream()
                .flatMap(id -> before.listeners().find(id).stream())
                .forEach(old -> changedByVip
                        .computeIfAbsent(old.vip(), _ -> new ArrayList<>())
                        .add(old));
    }

    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        var checks = new SinglePrimaryChecks(transaction, next);
        return next.pools().changedSince(checks.before.pools()).stream()
                .flatMap(id -> next.pools().find(id).stream())
                .flatMap(pool ->
                        checks
                                .checkPool(pool)
                                .map(rejection -> new ValidationError(ObjectRef.pool(pool.name()), rejection))
                                .stream())
                .findFirst()
                .or(() -> Pool.SINGLE_PRIMARY.anyIn(next.pools()) || Pool.SINGLE_PRIMARY.anyIn(checks.before.pools())
                        ? transaction.firstError(checks.touched.listeners, next.listeners(), checks::checkListener)
                        : Optional.empty());
    }

    private Optional<Rejected> checkPool(Pool pool) {
        if (!pool.singlePrimary()) {
            return pool.healthyStandbys()
                    ? reject(
                            "pool.healthy_standbys",
                            "pool '%s' has healthy_standbys without single_primary: set both or neither",
                            pool.name())
                    : Optional.empty();
        }
        if (pool.forwarding() != Forwarding.SOURCE_NAT) {
            return reject(
                    "pool.forwarding",
                    "single-primary pool '%s' has forwarding %s, which cannot cut a member's connections: use forwarding source_nat",
                    pool.name(),
                    pool.forwarding().label());
        }
        if (pool.guards().panic() > 0) {
            return reject(
                    "pool.guards.panic_percent",
                    "single-primary pool '%s' has the panic threshold %d %%, but panic mode admits all members: set it to 0",
                    pool.name(),
                    pool.guards().panic());
        }
        if (pool.minEligible() > 1) {
            return reject(
                    "pool.min_eligible",
                    "single-primary pool '%s' has min_eligible %d, but at most 1 member is eligible: set it to 1",
                    pool.name(),
                    pool.minEligible());
        }
        if (pool.affinityTimeout().isPresent()) {
            return reject(
                    "pool.affinity_timeout_millis",
                    "single-primary pool '%s' has client affinity, but every client goes to the primary: set the affinity timeout to 0",
                    pool.name());
        }
        if (pool.expectedHealthy() > 1) {
            return reject(
                    "pool.expected_healthy",
                    "single-primary pool '%s' has expected_healthy %d, but at most 1 member serves: set it to 0",
                    pool.name(),
                    pool.expectedHealthy());
        }
        return before.isSinglePrimary(pool.id()) ? Optional.empty() : checkNewSinglePrimary(pool);
    }

    private Optional<Rejected> checkNewSinglePrimary(Pool pool) {
        if (state.listenerOrder(pool.id()).stream().anyMatch(state.handovers().listeners()::containsKey)) {
            return Optional.of(Rejections.limit(
                    "pool.single_primary",
                    "a listener of pool '%1$s' still has connections from before its last change, which no fence would cut: wait until 'lbctl pool show %1$s' lists no handover"
                            .formatted(pool.name())));
        }
        Optional<Listener> fallingBack = before.listenersReaching(pool.id()).stream()
                .filter(listener -> listener.poolId() == pool.id() && state.servingPool(listener) != pool.id())
                .findFirst();
        if (fallingBack.isPresent()) {
            return Optional.of(Rejections.limit(
                    "pool.single_primary",
                    "listener '%s' of pool '%s' is served by its fallback pool, whose connections no fence would cut: first change only its when_empty policy"
                            .formatted(fallingBack.get().name(), pool.name())));
        }
        int count = Pool.SINGLE_PRIMARY.ids(next.pools()).size();
        if (count > POOLS_MAX) {
            return Optional.of(Rejections.limit(
                    "pool.single_primary",
                    "there would be %d single-primary pools, at most %d are allowed: delete one first"
                            .formatted(count, POOLS_MAX)));
        }
        return next.listenersReaching(pool.id()).stream()
                .filter(listener -> !touched.listeners.containsKey(listener.id()))
                .flatMap(listener -> checkPolicy(listener, "pool.single_primary").stream())
                .findFirst();
    }

    private Optional<Rejected> checkListener(Listener listener) {
        return checkPolicy(listener, "listener.when_empty")
                .or(() -> predecessors(listener)
                        .filter(old -> old.poolId() != listener.poolId())
                        .flatMap(old -> checkMove(old, listener).stream())
                        .findFirst());
    }

    private Optional<Rejected> checkPolicy(Listener listener, String field) {
        boolean spills = listener.whenEmpty() instanceof EmptyPolicy.FailOpen
                || listener.fallback().isPresent();
        if (spills && next.isSinglePrimary(listener.poolId())) {
            return reject(
                    field,
                    "listener '%s' would send traffic to other members while single-primary pool '%s' changes its primary: use when_empty drop, reject or withdraw",
                    listener.name(),
                    name(next, listener.poolId()));
        }
        return next.fallbackOf(listener)
                .filter(Pool::singlePrimary)
                .flatMap(fallback -> reject(
                        field,
                        "listener '%s' falls back to single-primary pool '%s', which cannot fence the listener's own pool: name another pool, or choose another when_empty policy",
                        listener.name(),
                        fallback.name()));
    }

    /** Returns the listener's earlier version, and the listeners whose ports it takes over in this transaction. */
    private Stream<Listener> predecessors(Listener listener) {
        return Stream.concat(
                before.listeners().find(listener.id()).stream(),
                changedByVip.getOrDefault(listener.vip(), List.of()).stream()
                        .filter(old -> !old.traffic().canShareVipWith(listener.traffic())));
    }

    /** A new pool begins with a fence, which also covers the primary of a pool that is deleted with it. */
    private Optional<Rejected> checkMove(Listener old, Listener listener) {
        boolean from = before.isSinglePrimary(old.poolId());
        boolean to = next.isSinglePrimary(listener.poolId());
        boolean replaced =
                !next.pools().containsKey(old.poolId()) && !before.pools().containsKey(listener.poolId());
        // The fence of a pool's conversion also covers its port pools, which end with it.
        boolean converted = before.pools()
                        .find(old.poolId())
                        .filter(Pool::portPool)
                        .isPresent()
                && name(next, listener.poolId())
                        .equals(before.pools().find(old.poolId()).orElseThrow().configuredName());
        if ((!from && !to) || (from && to && replaced) || converted) {
            return Optional.empty();
        }
        return reject(
                "listener.pool",
                "listener '%s' cannot move from pool '%s' to '%s', because '%s' is a single-primary pool and both would receive traffic for a moment: change the members or settings of '%s' instead",
                listener.name(),
                name(before, old.poolId()),
                name(next, listener.poolId()),
                from ? name(before, old.poolId()) : name(next, listener.poolId()),
                name(before, old.poolId()));
    }

    private static String name(Model model, int poolId) {
        return model.pools().find(poolId).map(Pool::name).orElse("");
    }

    private static Optional<Rejected> reject(String field, String message, Object... values) {
        return Optional.of(Rejections.invalid(field, message.formatted(values)));
    }
}
