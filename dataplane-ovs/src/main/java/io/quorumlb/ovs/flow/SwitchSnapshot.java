package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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
        FlowMap<InstalledFlow> own,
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
        this(own, foreign, ports, groups, meters, new TreeMap<>());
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

    /** Returns our flows that are in only one of two snapshots, ignoring counters. A replaced flow appears twice. */
    public List<Flow> symmetricDifference(SwitchSnapshot other) {
        List<Flow> differing = new ArrayList<>();
        Iterator<InstalledFlow> mine = own.values().iterator();
        Iterator<InstalledFlow> theirs = other.own.values().iterator();
        @Nullable Flow one = next(mine);
        @Nullable Flow two = next(theirs);
        while (one != null || two != null) {
            // A flow that was dumped twice is nearly always the same object.
            if (one != null && one.equals(two)) {
                one = next(mine);
                two = next(theirs);
                continue;
            }
            int order = one == null ? 1 : two == null ? -1 : one.key().compareTo(two.key());
            if (order <= 0) {
                differing.add(one);
                one = next(mine);
            }
            if (order >= 0) {
                differing.add(two);
                two = next(theirs);
            }
        }
        return differing;
    }

    private static @Nullable Flow next(Iterator<InstalledFlow> flows) {
        return flows.hasNext() ? flows.next().flow() : null;
    }

    /** Returns our flows without counters, in the order of their keys. */
    public List<Flow> flows() {
        List<Flow> flows = new ArrayList<>(own.size());
        own.values().forEach(installed -> flows.add(installed.flow()));
        return Collections.unmodifiableList(flows);
    }

    /** Returns our flows without counters, to compare with the desired ones. */
    public FlowMap<Flow> ownFlows() {
        return own.mapped(InstalledFlow::flow);
    }
}
