package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The flows, groups and ports read from a switch. An unreadable switch causes an exception, never an empty snapshot.
 *
 * @param own flows with our cookie
 * @param foreign all other flows, never modified
 * @param ports ports by interface name
 * @param groups groups in our ID range, by ID
 * @param meters meters in the same ID range, by ID
 * @param otherMeters all other meters, including our fixed ones; only their counters are used
 */
public record SwitchSnapshot(
        FlowSet own,
        List<InstalledFlow> foreign,
        SortedMap<String, SwitchPort> ports,
        SortedMap<Integer, Group> groups,
        SortedMap<Integer, InstalledMeter> meters,
        SortedMap<Integer, InstalledMeter> otherMeters) {
    public SwitchSnapshot {
        foreign = Collections.unmodifiableList(new ArrayList<>(foreign));
        ports = Collections.unmodifiableSortedMap(new TreeMap<>(ports));
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        meters = Collections.unmodifiableSortedMap(new TreeMap<>(meters));
        otherMeters = Collections.unmodifiableSortedMap(new TreeMap<>(otherMeters));
    }

    /** Creates the snapshot of a switch without other meters. */
    public SwitchSnapshot(
            FlowMap<InstalledFlow> own,
            List<InstalledFlow> foreign,
            SortedMap<String, SwitchPort> ports,
            SortedMap<Integer, Group> groups,
            SortedMap<Integer, InstalledMeter> meters) {
        this(FlowSet.of(own.values()), foreign, ports, groups, meters, new TreeMap<>());
    }

    /** Creates the snapshot of a switch without meters. */
    public SwitchSnapshot(
            FlowMap<InstalledFlow> own,
            List<InstalledFlow> foreign,
            SortedMap<String, SwitchPort> ports,
            SortedMap<Integer, Group> groups) {
        this(own, foreign, ports, groups, new TreeMap<>());
    }

    /** Returns true if both snapshots have the same meters, ignoring counters. */
    public boolean hasSameMeters(SwitchSnapshot other) {
        return meters.keySet().equals(other.meters.keySet()) && meterSettings().equals(other.meterSettings());
    }

    private List<Optional<Meter>> meterSettings() {
        return meters.values().stream().map(InstalledMeter::meter).toList();
    }

    /** Returns this snapshot with the flows of the given pools only. */
    public SwitchSnapshot only(SortedSet<Integer> pools) {
        return new SwitchSnapshot(own.only(pools), List.of(), ports, groups, meters, otherMeters);
    }

    /** Returns our flows that belong to no pool. */
    public FlowMap<InstalledFlow> shared() {
        return own.pool(0).others();
    }

    /** Returns our flows in one table that belong to no pool, without counters. */
    public Collection<Flow> sharedFlows(int table) {
        return shared().inTable(table).mapped(InstalledFlow::flow).values();
    }

    /** Returns our flows except the slot flows, without counters. */
    public List<Flow> flowsWithoutSlots() {
        return own.withoutSlots().stream().map(InstalledFlow::flow).toList();
    }

    /** Returns our flows without counters, in the order of their keys. */
    public List<Flow> flows() {
        List<Flow> flows = new ArrayList<>(own.size());
        own.values().forEach(installed -> flows.add(installed.flow()));
        return Collections.unmodifiableList(flows);
    }

    /** Returns our flows without counters, to compare with the desired ones. */
    public FlowMap<Flow> ownFlows() {
        return own.sorted().mapped(InstalledFlow::flow);
    }
}
