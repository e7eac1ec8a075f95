package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The changes that turn a switch's flows and groups into the desired ones. Adding a flow replaces the flow with the
 * same key, so a key appears in at most one list; the same holds for groups. Groups are written before the flows that
 * use them and deleted after those flows.
 *
 * @param putGroups groups to add or replace
 * @param add flows to add or replace, later tables first, so that a goto target exists before it is used
 * @param delete keys to delete, earlier tables first
 * @param deleteGroups IDs of groups to delete
 * @param putMeters meters to add or replace; a bundle cannot carry meters, so they are written before it
 * @param deleteMeters IDs of meters to delete after the bundle
 */
public record FlowDelta(
        List<Group> putGroups,
        List<Flow> add,
        List<FlowKey> delete,
        List<Integer> deleteGroups,
        List<Meter> putMeters,
        List<Integer> deleteMeters) {
    private static final Comparator<FlowKey> LATER_TABLES_FIRST =
            (one, other) -> one.table() == other.table() ? one.compareTo(other) : other.table() - one.table();

    /** Copies the lists; their order is the order on the wire. */
    public FlowDelta {
        putGroups = Collections.unmodifiableList(new ArrayList<>(putGroups));
        deleteGroups = Collections.unmodifiableList(new ArrayList<>(deleteGroups));
        add = Collections.unmodifiableList(new ArrayList<>(add));
        delete = Collections.unmodifiableList(new ArrayList<>(delete));
        putMeters = List.copyOf(putMeters);
        deleteMeters = List.copyOf(deleteMeters);
    }

    /** Creates a delta without meter changes. */
    public FlowDelta(List<Group> putGroups, List<Flow> add, List<FlowKey> delete, List<Integer> deleteGroups) {
        this(putGroups, add, delete, deleteGroups, List.of(), List.of());
    }

    /** Creates a delta without group changes. */
    public FlowDelta(List<Flow> add, List<FlowKey> delete) {
        this(List.of(), add, delete, List.of());
    }

    /**
     * Returns this delta with the required group changes added.
     *
     * @param installed our groups as read back from the switch, by ID
     * @param desired all our desired groups, by ID
     */
    public FlowDelta withGroups(SortedMap<Integer, Group> installed, SortedMap<Integer, Group> desired) {
        var put = new ArrayList<Group>();
        desired.forEach((id, group) -> {
            if (!group.equals(installed.get(id))) {
                put.add(group);
            }
        });
        var obsolete = new ArrayList<Integer>(installed.keySet());
        obsolete.removeAll(desired.keySet());
        return new FlowDelta(put, add, delete, obsolete, putMeters, deleteMeters);
    }

    /**
     * Returns this delta with the required meter changes added.
     *
     * @param installed our meters as read back from the switch, by ID
     * @param desired all our desired meters, by ID
     */
    public FlowDelta withMeters(SortedMap<Integer, InstalledMeter> installed, SortedMap<Integer, Meter> desired) {
        List<Meter> put = desired.values().stream()
                .filter(meter -> Optional.ofNullable(installed.get(meter.id()))
                        .flatMap(InstalledMeter::meter)
                        .filter(meter::equals)
                        .isEmpty())
                .toList();
        List<Integer> obsolete = installed.keySet().stream()
                .filter(id -> !desired.containsKey(id))
                .toList();
        return new FlowDelta(putGroups, add, delete, deleteGroups, put, obsolete);
    }

    /** Returns true if the delta writes or deletes a meter. */
    public boolean changesMeters() {
        return !putMeters.isEmpty() || !deleteMeters.isEmpty();
    }

    /**
     * Computes the delta from the installed flows to the desired ones.
     *
     * @param installed our flows as read back from the switch; a foreign flow in this map would be deleted
     * @param desired all our desired flows, in any order
     * @throws IllegalArgumentException if two different desired flows have the same key
     */
    public static FlowDelta between(SortedMap<FlowKey, Flow> installed, Collection<Flow> desired) {
        List<Flow> sorted = new ArrayList<>(desired);
        sorted.sort(Comparator.comparing(Flow::key));
        return betweenSorted(installed, sorted);
    }

    private static FlowDelta betweenSorted(SortedMap<FlowKey, Flow> installed, Collection<Flow> sorted) {
        List<Flow> add = new ArrayList<>();
        List<FlowKey> delete = new ArrayList<>();
        Iterator<Flow> installedFlows = installed.values().iterator();
        @Nullable Flow current = next(installedFlows);
        @Nullable Flow last = null;
        // Both sides are sorted by key, so one merge pass compares them.
        for (Flow flow : sorted) {
            if (last != null && last.key().equals(flow.key())) {
                if (!last.equals(flow)) {
                    throw new IllegalArgumentException("two desired flows have the same key: " + last + " and " + flow);
                }
                continue;
            }
            last = flow;
            if (flow.equals(current)) {
                current = next(installedFlows);
                continue;
            }
            while (current != null && current.key().compareTo(flow.key()) < 0) {
                delete.add(current.key());
                current = next(installedFlows);
            }
            if (current != null && current.key().equals(flow.key())) {
                if (!current.equals(flow)) {
                    add.add(flow);
                }
                current = next(installedFlows);
            } else {
                add.add(flow);
            }
        }
        for (; current != null; current = next(installedFlows)) {
            delete.add(current.key());
        }
        add.sort(Comparator.comparing(Flow::key, LATER_TABLES_FIRST));
        return new FlowDelta(add, delete);
    }

    /** Computes the delta from the installed flows to the desired ones, without creating the unchanged slot flows. */
    public static FlowDelta between(FlowSet installed, FlowSet desired) {
        List<Flow> add = new ArrayList<>();
        List<FlowKey> delete = new ArrayList<>();
        installed.forEachPair(desired, (held, pool) -> {
            held.slots().diff(pool.slots(), add, delete);
            if (!held.prefixes().equals(pool.prefixes())) {
                pool.prefixes().missingIn(held.prefixes()).forEach(add::add);
                held.prefixes().missingIn(pool.prefixes()).forEach(flow -> delete.add(flow.key()));
            }
            FlowDelta others = betweenSorted(
                    held.others().mapped(InstalledFlow::flow),
                    pool.others().mapped(InstalledFlow::flow).values());
            add.addAll(others.add);
            delete.addAll(others.delete);
        });
        if (!delete.isEmpty()) {
            // A flow that moves to another pool is replaced.
            FlowMap<Flow> added = FlowMap.of(add, Flow::key);
            delete.removeIf(added::containsKey);
        }
        add.sort(Comparator.comparing(Flow::key, LATER_TABLES_FIRST));
        Collections.sort(delete);
        return new FlowDelta(add, delete);
    }

    private static @Nullable Flow next(Iterator<Flow> flows) {
        return flows.hasNext() ? flows.next() : null;
    }

    /** Returns true if nothing has to change. */
    public boolean isEmpty() {
        return size() == 0 && !changesMeters();
    }

    /** Returns the number of flow-mods and group-mods this delta costs. */
    public int size() {
        return putGroups.size() + add.size() + delete.size() + deleteGroups.size();
    }

    /** Returns the keys of the flows that this delta adds, replaces or deletes. */
    public SortedSet<FlowKey> keys() {
        SortedSet<FlowKey> keys = new TreeSet<>(delete);
        add.forEach(flow -> keys.add(flow.key()));
        return keys;
    }
}
