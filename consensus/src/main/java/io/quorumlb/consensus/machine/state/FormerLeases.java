package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.Frontends;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.FormerLease;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.IpAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The state machine's rules for {@link FormerLease}. A node that misses a change keeps its lease on the earlier terms, so
 * the state lists them until the leader has waited for their end.
 */
public final class FormerLeases {
    private FormerLeases() {}

    /** Returns the former leases after a change of the configuration. */
    static List<FormerLease> after(ClusterState state, Model next) {
        Model before = state.model();
        if (!state.supports(Feature.FORMER_LEASES) || !Pool.SINGLE_PRIMARY.anyIn(before.pools())) {
            return state.formerLeases();
        }
        Stream<FormerLease> ended = changedVips(before, next).stream().flatMap(vip -> {
            List<FormerLease> kept = terms(next, vip, state.revision() + 1);
            return terms(before, vip, state.revision() + 1).stream()
                    .filter(old -> kept.stream().noneMatch(now -> covers(now, old)));
        });
        return Stream.concat(state.formerLeases().stream(), ended).toList();
    }

    private static SortedSet<IpAddress> changedVips(Model before, Model next) {
        SortedSet<IpAddress> vips = new TreeSet<>();
        for (Model model : List.of(before, next)) {
            next.listeners().changedSince(before.listeners()).stream()
                    .flatMap(id -> model.listeners().find(id).stream())
                    .forEach(listener -> vips.add(listener.vip()));
            next.pools().changedSince(before.pools()).stream()
                    .filter(model::isSinglePrimary)
                    .flatMap(id -> model.listenersReaching(id).stream())
                    .forEach(listener -> vips.add(listener.vip()));
        }
        return vips;
    }

    private static List<FormerLease> terms(Model model, IpAddress vip, long revision) {
        return model.listenersOn(vip).stream()
                .flatMap(listener -> model
                        .pools()
                        .find(listener.poolId())
                        .filter(Pool::singlePrimary)
                        .flatMap(pool -> Frontends.of(model, listener)
                                .map(frontend -> new FormerLease(revision, pool.id(), frontend, pool.lease())))
                        .stream())
                .toList();
    }

    private static boolean covers(FormerLease now, FormerLease old) {
        return now.poolId() == old.poolId()
                && now.frontend().equals(old.frontend())
                && now.length().compareTo(old.length()) >= 0;
    }

    /** Forgets the terms that one revision ended. */
    public static ApplyResult end(ClusterState state, long revision) {
        List<FormerLease> others = state.formerLeases().stream()
                .filter(lease -> lease.revision() != revision)
                .toList();
        return new ApplyResult(state.withFormerLeases(others), new Outcome.Done(0, state.revision()));
    }

    /** Returns true while a listener must get no lease, because its requests may still reach another pool's primary. */
    public static boolean isFenced(ClusterState state, Listener listener) {
        return !state.formerLeases().isEmpty()
                && state.model().isSinglePrimary(listener.poolId())
                && Frontends.of(state.model(), listener).stream()
                        .anyMatch(frontend -> state.formerLeases().stream()
                                .anyMatch(lease -> lease.poolId() != listener.poolId()
                                        && lease.frontend().overlaps(frontend)));
    }

    /** Returns the length of the longest lease that a node may have for a pool. */
    public static Duration longest(ClusterState state, Pool pool) {
        return state.formerLeases().stream()
                .filter(lease -> lease.poolId() == pool.id())
                .map(FormerLease::length)
                .reduce(pool.lease(), BinaryOperator.maxBy(Comparator.naturalOrder()));
    }
}
