package io.quorumlb.node.core.install.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.ovs.pipeline.RetainedFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The pools and listeners that a defect keeps from being installed. Their installed flows stay as they are.
 *
 * @param unbuilt pools whose slot table cannot be built, by ID
 * @param excluded pools and listeners whose flows cannot be computed; the node installs the intent without them
 * @param examined the complete intent in which the excluded objects were found; empty if there are none
 * @param retained selects the installed flows that stay, including those of pools that are only waiting, for example
 *     for a MAC address
 * @param unserved IDs of the quarantined listeners, and of the listeners of quarantined pools, that have no installed
 *     flows
 * @param vips the VIPs of the affected listeners that do have flows; they stay announced
 */
@RecordBuilder
public record Quarantine(
        SortedMap<Integer, Defect> unbuilt,
        List<Defect> excluded,
        Optional<SwitchIntent> examined,
        RetainedFlows retained,
        SortedSet<Integer> unserved,
        SortedSet<IpAddress> vips)
        implements QuarantineBuilder.With {
    public static final Quarantine NONE = new Quarantine(
            new TreeMap<>(), List.of(), Optional.empty(), RetainedFlows.NONE, new TreeSet<>(), new TreeSet<>());

    public Quarantine {
        unbuilt = Collections.unmodifiableSortedMap(new TreeMap<>(unbuilt));
        excluded = List.copyOf(excluded);
        unserved = Collections.unmodifiableSortedSet(new TreeSet<>(unserved));
        vips = Collections.unmodifiableSortedSet(new TreeSet<>(vips));
    }

    public List<Defect> defects() {
        return Stream.concat(unbuilt.values().stream(), excluded.stream()).toList();
    }

    /** Returns the defect that keeps an object from being installed. */
    public Optional<Defect> of(Defect.Scope scope, int id) {
        return defects().stream().filter(defect -> defect.concerns(scope, id)).findFirst();
    }

    /** Returns true if the object is left out of the installed intent. */
    public boolean excludes(Defect.Scope scope, int id) {
        return excluded.stream().anyMatch(defect -> defect.concerns(scope, id));
    }
}
