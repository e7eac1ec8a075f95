package io.quorumlb.node.dev;

import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.Cookie;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A simulated switch that stores flows by pool, so that reading or changing one pool does not visit the others. */
final class BenchSwitch {
    /** Holds the ports, groups, meters and the flows of no pool. */
    final DevSwitch shared = new DevSwitch();

    private final SortedMap<Integer, SortedMap<FlowKey, InstalledFlow>> byPool = new TreeMap<>();
    private final Map<FlowKey, SortedMap<FlowKey, InstalledFlow>> owners = new HashMap<>();

    void install(FlowDelta delta) throws DatapathException {
        delta.delete().forEach(this::remove);
        List<Flow> added = new ArrayList<>();
        for (Flow flow : delta.add()) {
            remove(flow.key());
            int pool = Cookie.pool(flow.cookie());
            if (pool == 0) {
                added.add(flow);
            } else {
                var flows = byPool.computeIfAbsent(pool, _ -> new TreeMap<>());
                flows.put(flow.key(), new InstalledFlow(flow, 0, 0));
                owners.put(flow.key(), flows);
            }
        }
        shared.install(new FlowDelta(
                delta.putGroups(),
                added,
                delta.delete(),
                delta.deleteGroups(),
                delta.putMeters(),
                delta.deleteMeters()));
    }

    private void remove(FlowKey key) {
        Optional.ofNullable(owners.remove(key)).ifPresent(flows -> flows.remove(key));
    }

    SwitchSnapshot read() throws DatapathException {
        SortedSet<Integer> all = new TreeSet<>(byPool.keySet());
        all.add(0);
        return read(all);
    }

    SwitchSnapshot read(SortedSet<Integer> pools) throws DatapathException {
        SwitchSnapshot rest = shared.readBack();
        List<InstalledFlow> own = new ArrayList<>(pools.contains(0) ? rest.own().values() : List.of());
        pools.forEach(pool -> own.addAll(
                byPool.getOrDefault(pool, Collections.emptySortedMap()).values()));
        return new SwitchSnapshot(
                FlowMap.of(own, installed -> installed.flow().key()),
                List.of(),
                rest.ports(),
                rest.groups(),
                rest.meters());
    }
}
