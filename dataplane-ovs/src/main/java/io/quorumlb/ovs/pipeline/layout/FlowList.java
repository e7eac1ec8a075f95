package io.quorumlb.ovs.pipeline.layout;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.PrefixFlows;
import io.quorumlb.ovs.flow.SlotFlows;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the flows of a pipeline, at most one per key. */
public final class FlowList {
    private final List<Flow> flows = new ArrayList<>();
    private final Map<FlowKey, Flow> byKey = new HashMap<>();
    private final SortedMap<Integer, SlotFlows> slots = new TreeMap<>();
    private final BitSet usedTables = new BitSet();
    private PrefixFlows prefixes = PrefixFlows.NONE;
    private Optional<IpAddress> currentVip = Optional.empty();

    /** Runs a builder whose flows all belong to one VIP, and gives them {@linkplain Cookie#ofVip its cookies}. */
    public void addForVip(IpAddress vip, Runnable builder) {
        currentVip = Optional.of(vip);
        builder.run();
        currentVip = Optional.empty();
    }

    /**
     * Adds a flow and ignores a duplicate. Two listeners may need the same flow, and a member that was deleted and
     * recreated has its reply flow under two IDs.
     *
     * @throws IllegalArgumentException if a flow with the same key has different instructions, so that one would be
     *     lost
     */
    public void add(Priority priority, Match match, long cookie, Instruction... instructions) {
        long own = currentVip.isEmpty() ? cookie : Cookie.ofVip(cookie, currentVip.get());
        add(new Flow(priority.key(match), own, List.of(instructions)));
    }

    /** Adds a flow whose key comes from {@link Priority#key}, with the same rule for duplicates. */
    public void add(Flow flow) {
        Flow other = byKey.putIfAbsent(flow.key(), flow);
        if (other == null) {
            flows.add(flow);
            usedTables.set(flow.key().table());
        } else if (!other.instructions().equals(flow.instructions())) {
            throw new IllegalArgumentException("two flows have the same key: %s and %s".formatted(other, flow));
        }
    }

    /** Brings a feature's tables into use by adding their miss flows. Only the feature itself calls this. */
    public void addTables(Feature owner) {
        addTables(owner, List.of(PipelineTable.values()));
    }

    /** Adds the miss flows of some of a feature's tables. */
    public void addTables(Feature owner, List<PipelineTable> needed) {
        for (PipelineTable table : needed) {
            if (table.owner() == owner && table.countsMisses()) {
                add(new Flow(table.missKey(), Cookie.of(Cookie.Kind.MISS, 0, table.id()), List.of()));
            }
        }
    }

    /** Sets the slot flows of a pool. */
    public void addSlots(int pool, SlotFlows ofPool) {
        slots.put(pool, ofPool);
    }

    /** Sets the flows of all prefix lists. */
    public void setPrefixes(PrefixFlows all) {
        prefixes = all;
    }

    /** Returns true if the table has a flow. */
    public boolean uses(PipelineTable table) {
        return usedTables.get(table.id());
    }

    /** Returns all flows, including those of slots and prefixes. */
    public List<Flow> flows() {
        List<Flow> all = new ArrayList<>(flows);
        prefixes.flows().forEach(all::add);
        for (SlotFlows ofPool : slots.values()) {
            for (int index = 0; index < ofPool.size(); index++) {
                all.add(ofPool.flow(index));
            }
        }
        return Collections.unmodifiableList(all);
    }

    /** Returns all flows in compact form. */
    public FlowSet toSet() {
        return FlowSet.of(flows, slots).with(prefixes);
    }
}
