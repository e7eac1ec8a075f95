package io.quorumlb.node.dev;

import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSelection;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.layout.Cookie;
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
    final DevSwitch shared = new DevSwitch(_ -> {});

    private final SortedMap<Integer, SortedMap<FlowKey, InstalledFlow>> byPool = new TreeMap<>();
    private final Map<FlowKey, SortedMap<FlowKey, InstalledFlow>> owners = new HashMap<>();

    /** Like the real datapath, a read shares the unchanged pools with the previous one. */
    private FlowSet lastRead = FlowSet.EMPTY;

    private final SortedSet<Integer> written = new TreeSet<>();

    void install(FlowDelta delta) throws DatapathException {
        delta.delete().forEach(this::remove);
        List<Flow> added = new ArrayList<>();
        for (Flow flow : delta.add()) {
            remove(flow.key());
            int pool = Cookie.pool(flow.cookie());
            written.add(pool);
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
        Optional.ofNullable(owners.remove(key))
                .map(flows -> flows.remove(key))
                .ifPresent(removed -> written.add(Cookie.pool(removed.flow().cookie())));
    }

    SwitchSnapshot read() throws DatapathException {
        SwitchSnapshot rest = shared.readBack();
        List<InstalledFlow> own = new ArrayList<>(rest.shared().values());
        written.add(0);
        written.forEach(pool -> own.addAll(
                byPool.getOrDefault(pool, Collections.emptySortedMap()).values()));
        lastRead = lastRead.replace(
                FlowSelection.ofCookies(written.stream().map(Cookie::ofPool).toList(), Cookie.POOL_MASK), own);
        written.clear();
        return new SwitchSnapshot(lastRead, List.of(), rest.ports(), rest.groups(), rest.meters(), rest.otherMeters());
    }

    SwitchSnapshot read(SortedSet<Integer> pools) throws DatapathException {
        return read().only(pools);
    }
}
