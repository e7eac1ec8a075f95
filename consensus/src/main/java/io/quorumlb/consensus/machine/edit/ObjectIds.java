package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ClusterState.LastIds;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Allocates object IDs round-robin. After the maximum, allocation wraps around to the free IDs from 1, so an ID is
 * reused as late as possible. By then no flow, counter or probe of its earlier object remains.
 */
public final class ObjectIds {
    public static final int MAX = 65_535;
    private static final int ALL = 100;
    private static final int SCARCE_PERCENT = 80;

    private ObjectIds() {}

    /**
     * Returns the next ID, or empty if none is free.
     *
     * @param before the state before the write; an ID that the write frees is not reused by the same write
     * @param last the last IDs assigned
     * @param now the objects of this kind so far
     */
    static OptionalInt next(ClusterState before, LastIds last, ObjectKind kind, IdMap<?> now) {
        int max = max(kind);
        int start = last(last, kind);
        if (!before.supports(Feature.ID_REUSE)) {
            return start < max ? OptionalInt.of(start + 1) : OptionalInt.empty();
        }
        IdMap<?> previous = objects(before.model(), kind);
        int id = start;
        for (int tried = 0; tried < max; tried++) {
            id = id < max ? id + 1 : 1;
            if (!now.containsKey(id) && !previous.containsKey(id)) {
                return OptionalInt.of(id);
            }
        }
        return OptionalInt.empty();
    }

    /**
     * Returns the kinds that have used 80 % of their IDs. That counts all IDs ever assigned, or only the live ones once
     * IDs are reused.
     */
    public static SortedSet<ObjectKind> nearlyExhausted(ClusterState state) {
        SortedSet<ObjectKind> scarce = new TreeSet<>();
        for (ObjectKind kind : ObjectKind.values()) {
            long used = state.supports(Feature.ID_REUSE)
                    ? objects(state.model(), kind).size()
                    : last(state.lastIds(), kind);
            if (used * ALL >= (long) max(kind) * SCARCE_PERCENT) {
                scarce.add(kind);
            }
        }
        return scarce;
    }

    private static int max(ObjectKind kind) {
        return switch (kind) {
            case MEMBER -> TableMember.ID_MAX;
            case POOL -> SlotTable.POOL_ID_MAX;
            case SEGMENT, LISTENER, LOAD_BALANCER, PREFIX_LIST -> MAX;
        };
    }

    private static int last(LastIds ids, ObjectKind kind) {
        return switch (kind) {
            case SEGMENT -> ids.segment();
            case POOL -> ids.pool();
            case MEMBER -> ids.member();
            case LISTENER -> ids.listener();
            case LOAD_BALANCER -> ids.loadBalancer();
            case PREFIX_LIST -> ids.prefixList();
        };
    }

    private static IdMap<?> objects(Model model, ObjectKind kind) {
        return switch (kind) {
            case SEGMENT -> model.segments();
            case POOL -> model.pools();
            case MEMBER -> model.members();
            case LISTENER -> model.listeners();
            case LOAD_BALANCER -> model.loadBalancers();
            case PREFIX_LIST -> model.prefixLists();
        };
    }
}
