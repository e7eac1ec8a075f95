package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.generation.HandoverGroup;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.proto.v1.RunningHandover;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Describes the running handovers of pools. */
final class RunningHandovers {
    /** Keeps the response linear in the number of pools. */
    private static final int CONNECTED_MAX = 16;

    private RunningHandovers() {}

    /** Returns the handovers of the given pools, in ID order. */
    static List<RunningHandover> of(ClusterState cluster, List<Pool> pools) {
        List<Integer> ids = pools.stream()
                .map(Pool::id)
                .filter(cluster.handovers().pools()::containsKey)
                .toList();
        SortedMap<Integer, RunningHandover.Builder> found = new TreeMap<>();
        ids.forEach(id -> found.put(id, describe(cluster, id)));
        for (HandoverGroup group : HandoverGroup.of(cluster, ids)) {
            long timeout = group.timeout(cluster).toMillis();
            for (int id : group.pools()) {
                Optional.ofNullable(found.get(id))
                        .ifPresent(message -> message.setTimeoutMillis(timeout)
                                .addAllConnectedPools(group.pools().stream()
                                        .filter(other -> other != id)
                                        .limit(CONNECTED_MAX)
                                        .map(other -> cluster.model()
                                                .pools()
                                                .find(other)
                                                .orElseThrow()
                                                .name())
                                        .toList()));
            }
        }
        return found.values().stream().map(RunningHandover.Builder::build).toList();
    }

    private static RunningHandover.Builder describe(ClusterState cluster, int id) {
        Pool pool = cluster.model().pools().find(id).orElseThrow();
        PoolHandover handover = cluster.handovers().pools().find(id).orElseThrow();
        Optional<Integer> failOpenSlots =
                handover.failOpenOwners().filter(_ -> cluster.empty(id)).map(SlotTable::slots);
        return RunningHandover.newBuilder()
                .setPool(pool.name())
                .setSinceMillis(handover.sinceMillis())
                .setTrackedSlots(failOpenSlots.orElseGet(handover::trackedSlots))
                .setSlots(failOpenSlots
                        .or(() -> handover.previousOwners().map(SlotTable::slots))
                        .orElse(pool.slots()))
                .addAllListeners(cluster.listenersReaching(id).stream()
                        .filter(listener -> cluster.handovers()
                                .listeners()
                                .find(listener.id())
                                .filter(change -> change.pools().contains(id))
                                .isPresent())
                        .map(Listener::name)
                        .toList())
                .addAllDeletedMembers(handover.deleted().values().stream()
                        .map(member -> member.key().toString())
                        .toList());
    }
}
