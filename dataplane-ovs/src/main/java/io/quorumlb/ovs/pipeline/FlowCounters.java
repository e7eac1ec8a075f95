package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.InstalledMeter;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates flow counters across flow dumps. A total never decreases while its object exists.
 *
 * <p>A flow's counter restarts at zero when the switch restarts or the flow is deleted and added again. The new count
 * is then added to the total; packets between the last dump and the reset are lost. The first dump takes the switch's
 * counts as they are, so totals survive a controller restart for as long as the flows do.
 */
public final class FlowCounters {
    /** Priority of the slot flows, which are the vast majority and are not counted. */
    private static final int SLOT_PRIORITY = 100;

    private static final int PRIORITY_MAX = 0xffff;

    /** The flows that sort before and after the slot flows, as last dumped. */
    private final FlowMap<InstalledFlow> before;

    private final FlowMap<InstalledFlow> after;
    private final SortedMap<Integer, InstalledMeter> meters;
    private final SortedMap<FlowCounterKey, PacketCount> totals;

    private FlowCounters(
            FlowMap<InstalledFlow> before,
            FlowMap<InstalledFlow> after,
            SortedMap<Integer, InstalledMeter> meters,
            SortedMap<FlowCounterKey, PacketCount> totals) {
        this.before = before;
        this.after = after;
        this.meters = meters;
        this.totals = Collections.unmodifiableSortedMap(totals);
    }

    /** Returns counters that have seen no dump. */
    public static FlowCounters none() {
        return new FlowCounters(FlowMap.empty(), FlowMap.empty(), new TreeMap<>(), new TreeMap<>());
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
        FlowMap<InstalledFlow> flows = snapshot.own();
        // Keep all flows except the slots, even uncounted ones: a counted flow may replace one and inherit its count.
        FlowMap<InstalledFlow> first = flows.headMap(firstKey(PipelineTable.SLOTS, SLOT_PRIORITY));
        FlowMap<InstalledFlow> second = flows.tailMap(firstKey(PipelineTable.SLOTS, SLOT_PRIORITY - 1));
        // The iteration order of this map does not affect the result.
        Map<FlowCounterKey, PacketCount> increases = new HashMap<>();
        addIncreases(before, first, increases);
        addIncreases(after, second, increases);
        addMeterDrops(snapshot, increases);
        SortedMap<Integer, InstalledMeter> allMeters = new TreeMap<>(snapshot.meters());
        allMeters.putAll(snapshot.otherMeters());
        return new FlowCounters(first, second, allMeters, mergeTotals(increases, exists));
    }

    /** A flow also counts the packets that its meter drops, so only the meter has their number. */
    private void addMeterDrops(SwitchSnapshot snapshot, Map<FlowCounterKey, PacketCount> increases) {
        SortedMap<Integer, Integer> pools = new TreeMap<>();
        snapshot.own()
                .headMap(firstKey(PipelineTable.SLOT_FUNCTION, PRIORITY_MAX))
                .tailMap(firstKey(PipelineTable.CONNECTION_RATE, PRIORITY_MAX))
                .values()
                .forEach(installed -> ConnectionRateFlows.meterOf(installed.flow())
                        .ifPresent(meter ->
                                pools.put(meter, Cookie.pool(installed.flow().cookie()))));
        pools.forEach((meter, pool) -> increases.merge(
                new FlowCounterKey.Dropped(DropCause.RATE_LIMIT, PipelineTable.CONNECTION_RATE.id(), pool, 0),
                increase(dropped(meters.get(meter)), dropped(snapshot.meters().get(meter))),
                PacketCount::plus));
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

    private SortedMap<FlowCounterKey, PacketCount> mergeTotals(
            Map<FlowCounterKey, PacketCount> increases, Predicate<FlowCounterKey> exists) {
        SortedMap<FlowCounterKey, PacketCount> next = new TreeMap<>(totals);
        next.entrySet().removeIf(entry -> {
            PacketCount increase = increases.remove(entry.getKey());
            if (increase != null) {
                entry.setValue(entry.getValue().plus(increase));
            }
            return increase == null && !exists.test(entry.getKey());
        });
        // The remaining keys are new.
        next.putAll(increases);
        return next;
    }

    /** Returns the lowest key among a table's flows of at most this priority. */
    private static FlowKey firstKey(PipelineTable table, int priority) {
        return new FlowKey(table.id(), priority, Match.of());
    }

    /** Both maps are sorted by key, so one merge pass compares them. */
    private static void addIncreases(
            FlowMap<InstalledFlow> last, FlowMap<InstalledFlow> now, Map<FlowCounterKey, PacketCount> increases) {
        Iterator<InstalledFlow> others = last.values().iterator();
        @Nullable InstalledFlow other = others.hasNext() ? others.next() : null;
        for (InstalledFlow installed : now.values()) {
            FlowKey key = installed.flow().key();
            while (other != null && other.flow().key().compareTo(key) < 0) {
                other = others.hasNext() ? others.next() : null;
            }
            boolean known = other != null && other.flow().key().equals(key);
            PacketCount increase = increase(counted(known ? other : null), counted(installed));
            FlowCounterKey.of(installed.flow())
                    .forEach(counted -> increases.merge(counted, increase, PacketCount::plus));
        }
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
