package io.quorumlb.ovs.pipeline.counter;

import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.InstalledMeter;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.admission.ConnectionRateFlows;
import io.quorumlb.ovs.pipeline.fragment.FragmentFlows;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.tracking.CopyFlows;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates flow counters across flow dumps. A total never decreases while its object exists.
 *
 * <p>A flow's counter restarts at zero when the switch restarts or the flow is deleted and added again. The new count
 * is then added to the total; packets between the last dump and the reset are lost. The first dump takes the switch's
 * counts as they are, so totals survive a controller restart for as long as the flows do.
 */
public final class FlowCounters {
    /** The flows as last dumped, even uncounted ones: a counted flow may replace one and inherit its count. */
    private final FlowSet flows;

    /** The totals that no flow fed in the last dump. They end with their objects. */
    private final Set<FlowCounterKey> withoutFlow;

    private final SortedMap<Integer, InstalledMeter> meters;
    private final SortedMap<FlowCounterKey, PacketCount> totals;

    private final SortedMap<FlowCounterKey, Long> handshakes;

    private FlowCounters(
            FlowSet flows,
            Set<FlowCounterKey> withoutFlow,
            SortedMap<Integer, InstalledMeter> meters,
            SortedMap<FlowCounterKey, PacketCount> totals,
            SortedMap<FlowCounterKey, Long> handshakes) {
        this.handshakes = Collections.unmodifiableSortedMap(handshakes);
        this.flows = flows;
        this.withoutFlow = withoutFlow;
        this.meters = meters;
        this.totals = Collections.unmodifiableSortedMap(totals);
    }

    /** Returns counters that have seen no dump. */
    public static FlowCounters none() {
        return new FlowCounters(
                FlowSet.EMPTY, Collections.emptySortedSet(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    }

    /** Returns all totals. An existing object that currently has no flow keeps its last total. */
    public SortedMap<FlowCounterKey, PacketCount> totals() {
        return totals;
    }

    /** Returns the counters after another dump of a switch without meters. */
    public FlowCounters read(FlowMap<InstalledFlow> flows, Predicate<FlowCounterKey> exists) {
        return read(new SwitchSnapshot(flows, List.of(), new TreeMap<>(), new TreeMap<>()), exists);
    }

    /**
     * Returns the counters after another dump.
     *
     * @param snapshot all our flows and meters in the switch
     * @param exists whether the counted object still exists; a total is removed when its object is gone and it has no
     *     flow
     */
    public FlowCounters read(SwitchSnapshot snapshot, Predicate<FlowCounterKey> exists) {
        SortedSet<Integer> pools = snapshot.own().countedSince(flows);
        // The iteration order of these collections does not affect the result.
        Map<FlowKey, InstalledFlow> before = new HashMap<>();
        Map<FlowCounterKey, PacketCount> increases = new HashMap<>();
        Map<FlowCounterKey, PacketCount> relayed = new HashMap<>();
        Set<FlowCounterKey> unfed = new HashSet<>(withoutFlow);
        // Successive dumps share their unchanged flows, which add nothing.
        Set<InstalledFlow> earlier = Collections.newSetFromMap(new IdentityHashMap<>());
        earlier.addAll(flows.only(pools).withoutSlots());
        Map<Boolean, List<InstalledFlow>> unchanged =
                snapshot.own().only(pools).withoutSlots().stream().collect(Collectors.partitioningBy(earlier::remove));
        earlier.forEach(last -> before.put(last.flow().key(), last));
        for (InstalledFlow installed : unchanged.getOrDefault(false, List.of())) {
            InstalledFlow last = before.get(installed.flow().key());
            PacketCount increase = increase(counted(last), counted(installed));
            FlowCounterKey.of(installed.flow()).forEach(key -> increases.merge(key, increase, PacketCount::plus));
            FlowCounterKey.relayedOf(installed.flow()).ifPresent(key -> relayed.put(key, increase));
            if (last != null && last.flow().equals(installed.flow())) {
                before.remove(installed.flow().key());
            }
        }
        relayed.forEach((key, count) -> increases.computeIfPresent(key, (_, all) -> all.minus(count)));
        before.values().forEach(gone -> unfed.addAll(FlowCounterKey.of(gone.flow())));
        unfed.removeIf(increases::containsKey);
        if (!before.isEmpty()) {
            unchanged
                    .getOrDefault(true, List.of())
                    .forEach(kept -> FlowCounterKey.of(kept.flow()).forEach(unfed::remove));
        }
        Map<FlowCounterKey, PacketCount> meterDrops = new HashMap<>();
        addMeterDrops(snapshot, meterDrops);
        unfed.addAll(meterDrops.keySet());

        SortedMap<FlowCounterKey, PacketCount> next = new TreeMap<>(totals);
        increases.forEach((key, increase) -> next.merge(key, increase, PacketCount::plus));
        meterDrops.forEach((key, increase) -> next.merge(key, increase, PacketCount::plus));
        unfed.stream()
                .filter(key -> !meterDrops.containsKey(key) && !exists.test(key))
                .forEach(next::remove);
        unfed.retainAll(next.keySet());
        SortedMap<Integer, InstalledMeter> allMeters = new TreeMap<>(snapshot.meters());
        allMeters.putAll(snapshot.otherMeters());
        return new FlowCounters(snapshot.own(), unfed, allMeters, next, handshakes(increases));
    }

    /** Returns the packets by which the totals of opened and of accepted connections have risen since the dump before. */
    public SortedMap<FlowCounterKey, Long> handshakes() {
        return handshakes;
    }

    private static SortedMap<FlowCounterKey, Long> handshakes(Map<FlowCounterKey, PacketCount> increases) {
        SortedMap<FlowCounterKey, Long> counts = new TreeMap<>();
        increases.forEach((key, increase) -> {
            if ((key instanceof FlowCounterKey.Opened || key instanceof FlowCounterKey.Accepted)
                    && increase.packets() > 0) {
                counts.put(key, increase.packets());
            }
        });
        return counts;
    }

    /** A flow also counts the packets that its meter drops, so only the meter has their number. */
    private void addMeterDrops(SwitchSnapshot snapshot, Map<FlowCounterKey, PacketCount> increases) {
        SortedMap<Integer, Integer> pools = new TreeMap<>();
        for (Flow flow : snapshot.meters().isEmpty() ? List.<Flow>of() : snapshot.flowsWithoutSlots()) {
            ConnectionRateFlows.meterOf(flow).ifPresent(meter -> pools.put(meter, Cookie.pool(flow.cookie())));
        }
        pools.forEach((meter, pool) -> increases.merge(
                new FlowCounterKey.Dropped(DropCause.RATE_LIMIT, PipelineTable.CONNECTION_RATE.id(), pool, 0),
                increase(dropped(meters.get(meter)), dropped(snapshot.meters().get(meter))),
                PacketCount::plus));
        for (Meter meter : FragmentFlows.METERS) {
            InstalledMeter fragments = snapshot.otherMeters().get(meter.id());
            if (fragments != null) {
                increases.merge(
                        new FlowCounterKey.Dropped(DropCause.FRAGMENT_LIMIT, PipelineTable.INGRESS.id(), 0, 0),
                        increase(dropped(meters.get(meter.id())), dropped(fragments)),
                        PacketCount::plus);
            }
        }
        for (int meter : List.of(CopyFlows.METER.id(), CopyFlows.SYN_METER.id())) {
            InstalledMeter copies = snapshot.otherMeters().get(meter);
            if (copies != null) {
                increases.merge(
                        new FlowCounterKey.Copies(CopyEvent.DROPPED),
                        increase(dropped(meters.get(meter)), dropped(copies)),
                        PacketCount::plus);
            }
        }
    }

    private static PacketCount dropped(@Nullable InstalledMeter meter) {
        return meter == null ? PacketCount.ZERO : new PacketCount(meter.droppedPackets(), meter.droppedBytes());
    }

    private static PacketCount counted(@Nullable InstalledFlow flow) {
        return flow == null ? PacketCount.ZERO : new PacketCount(flow.packets(), flow.bytes());
    }

    /**
     * Returns a flow's increase. A lower count than before means that the flow was recreated, so all of its count is
     * new. A higher count means the same flow, or a replacement that inherited the count. If it is neither, the result
     * is too low but never too high. The flow's age cannot decide, because it restarts in both cases.
     */
    private static PacketCount increase(PacketCount last, PacketCount next) {
        return next.packets() >= last.packets() && next.bytes() >= last.bytes() ? next.since(last) : next;
    }
}
