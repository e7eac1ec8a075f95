package io.quorumlb.consensus.pool;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.NodeId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The committed state of the replicated connection table.
 *
 * @param tag the cluster's random tag; 0 until the leader has chosen one
 * @param revision counts the changes that handovers have absorbed
 * @param lastEpoch the epoch of the latest handover of any pool; 0 before the first
 * @param pools the running handovers, by pool ID
 * @param listeners the listeners whose mapping has changed in a running handover, by ID
 * @param listenerOrders by pool ID, the listeners that reach the pool in the order in which they began to; absent if
 *     these are the configured listeners in ID order
 * @param unconfirmed the nodes that missed step 1 of a planned change, each with the revision that last recorded it;
 *     emptied when no handover is left
 * @param cut the IDs of the members that were drained and then deleted, while they still own slots; unlike other
 *     deleted members, they lose their connections when those slots move
 * @param failedNodes the nodes without gateway addresses whose gateways would have failed over
 */
@RecordBuilder
public record Handovers(
        long tag,
        long revision,
        int lastEpoch,
        IdMap<PoolHandover> pools,
        IdMap<SlotMappingChange> listeners,
        IdMap<List<Integer>> listenerOrders,
        SortedMap<NodeId, Long> unconfirmed,
        SortedSet<Integer> cut,
        SortedSet<NodeId> failedNodes)
        implements HandoversBuilder.With {
    /** The state of a cluster without a tag. */
    public static final Handovers NONE = new Handovers(
            0, 0, 0, IdMap.empty(), IdMap.empty(), IdMap.empty(), new TreeMap<>(), new TreeSet<>(), new TreeSet<>());

    private static final int EPOCH_MAX = 65_535;

    public Handovers {
        unconfirmed = Collections.unmodifiableSortedMap(new TreeMap<>(unconfirmed));
        cut = Collections.unmodifiableSortedSet(new TreeSet<>(cut));
        failedNodes = Collections.unmodifiableSortedSet(new TreeSet<>(failedNodes));
    }

    /**
     * Records a change of a pool under the next revision, and begins the pool's handover if it has none.
     *
     * @param millis the time of the change, in milliseconds since 1970
     */
    public Handovers changed(int poolId, long millis) {
        PoolHandover running = pools.get(poolId);
        Handovers next = withRevision(revision + 1);
        if (running != null) {
            return next.withPool(poolId, running.withRevision(next.revision));
        }
        int epoch = lastEpoch % EPOCH_MAX + 1;
        return next.withLastEpoch(epoch)
                .withPool(
                        poolId,
                        new PoolHandover(
                                epoch,
                                next.revision,
                                millis,
                                Optional.empty(),
                                new TreeMap<>(),
                                new TreeMap<>(),
                                new TreeSet<>(),
                                Optional.empty()));
    }

    /** Returns true for the epoch of a handover that begins after this state. Epochs wrap around. */
    public boolean isFuture(int epoch) {
        return epoch >= 1 && epoch <= EPOCH_MAX && Math.floorMod(epoch - lastEpoch - 1, EPOCH_MAX) < EPOCH_MAX / 2;
    }

    /** Returns a copy with a pool's handover replaced. */
    public Handovers withPool(int poolId, PoolHandover handover) {
        return withPools(pools.with(poolId, handover));
    }

    /** Returns the earliest revision whose slots or listeners are still learning UDP flows; empty if none is. */
    public OptionalLong oldestLearning() {
        return Stream.concat(
                        pools.values().stream().flatMap(pool -> pool.learning().keySet().stream()),
                        listeners.values().stream().map(SlotMappingChange::learningRevision))
                .mapToLong(Long::longValue)
                .filter(since -> since > 0)
                .min();
    }

    /** Omits the tag, which must not reach a log. */
    @Override
    public String toString() {
        return "Handovers[revision=%d, lastEpoch=%d, pools=%s, listeners=%s, listenerOrders=%s, unconfirmed=%s, cut=%s, failedNodes=%s]"
                .formatted(revision, lastEpoch, pools, listeners, listenerOrders, unconfirmed, cut, failedNodes);
    }
}
