package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.simulated.ovs.Classifier.CompiledFlow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The flows of one table. A large and busy table gets a hash map for each set of masks, as in Open vSwitch. */
final class ClassifierTable {
    /** The index costs about as much as this many scans, and most tables of a simulation change sooner. */
    private static final int SCANS_MAX = 64;

    private static final int SMALL_SIZE = 64;

    /** By descending priority. */
    private final List<CompiledFlow> flows = new ArrayList<>();

    private final Map<List<Long>, Subtable> subtables = new HashMap<>();
    private int scans;

    /** The flows that have the masks of the first one, as ascending positions by the hash of their values. */
    private record Subtable(CompiledFlow first, Map<Long, List<Integer>> positions) {}

    /** Adds a flow that comes after all others. All flows are added before the first lookup. */
    void add(Flow flow) {
        flows.add(new CompiledFlow(flow));
    }

    /** Returns the first flow that matches. */
    Optional<Flow> find(long[] packet) {
        if (subtables.isEmpty() && (flows.size() <= SMALL_SIZE || scans++ < SCANS_MAX)) {
            for (CompiledFlow compiled : flows) {
                if (compiled.matches(packet)) {
                    return Optional.of(compiled.flow);
                }
            }
            return Optional.empty();
        }
        if (subtables.isEmpty()) {
            index();
        }
        int best = flows.size();
        for (Subtable subtable : subtables.values()) {
            for (int position :
                    subtable.positions().getOrDefault(subtable.first().hash(packet), List.of())) {
                if (position < best && flows.get(position).matches(packet)) {
                    best = position;
                }
            }
        }
        return best < flows.size() ? Optional.of(flows.get(best).flow) : Optional.empty();
    }

    private void index() {
        for (int position = 0; position < flows.size(); position++) {
            CompiledFlow flow = flows.get(position);
            subtables
                    .computeIfAbsent(flow.shape(), _ -> new Subtable(flow, new HashMap<>()))
                    .positions()
                    .computeIfAbsent(flow.hash(), _ -> new ArrayList<>(1))
                    .add(position);
        }
    }
}
