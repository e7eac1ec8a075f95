package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.feature.Feature;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Computes the revision of a service: the last one that created, changed or removed any of its objects. */
public final class ServiceRevisions {
    private ServiceRevisions() {}

    /** Returns the revision of the service that consists of a pool, its members, these listeners and its inline lists. */
    public static long of(ClusterState state, Pool pool, List<Listener> listeners) {
        Model model = state.model();
        return Stream.of(
                        Stream.of(pool),
                        model.presentMembersOf(pool.id()).stream(),
                        listeners.stream(),
                        pool.service().stream()
                                .flatMap(parts -> parts.prefixLists().stream())
                                .flatMap(name -> model.prefixList(name).stream()))
                .<ConfigObject>flatMap(objects -> objects)
                .mapToLong(object -> object.meta().revision())
                .reduce(state.removals().getOrDefault(pool.id(), 0L), Math::max);
    }

    /** Returns {@link ClusterState#removals} after the next revision. A removed object leaves no revision of its own. */
    static IdMap<Long> removalsAfter(ClusterState state, Model next) {
        IdMap<Long> removals = state.removals();
        if (!state.supports(Feature.SERVICE_RECORDS)) {
            return removals;
        }
        Model before = state.model();
        SortedSet<Integer> pools = new TreeSet<>();
        for (int id : next.members().changedSince(before.members())) {
            before.members()
                    .find(id)
                    .filter(old -> !old.retired()
                            && next.members().find(id).map(Member::retired).orElse(true))
                    .ifPresent(old -> pools.add(old.poolId()));
        }
        for (int id : next.listeners().changedSince(before.listeners())) {
            before.listeners()
                    .find(id)
                    .filter(old -> next.listeners()
                            .find(id)
                            .filter(now -> now.poolId() == old.poolId())
                            .isEmpty())
                    .flatMap(old -> before.pools().find(old.poolId()))
                    .flatMap(pool -> before.pool(pool.configuredName()))
                    .ifPresent(pool -> pools.add(pool.id()));
        }
        for (int pool : pools) {
            removals = next.pools().containsKey(pool) ? removals.with(pool, state.revision() + 1) : removals;
        }
        for (int pool : next.pools().changedSince(before.pools())) {
            removals = next.pools().containsKey(pool) ? removals : removals.without(pool);
        }
        return removals;
    }
}
