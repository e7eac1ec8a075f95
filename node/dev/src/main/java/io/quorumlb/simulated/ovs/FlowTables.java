package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.DatapathException.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The flows and groups of a simulated switch, with OpenFlow semantics. */
final class FlowTables {
    private static final int PACKET_BYTES = 60;

    private static final class Held {
        private final Flow flow;
        private long packets;
        private long bytes;

        private Held(Flow flow, Optional<Held> before) {
            this.flow = flow;
            packets = before.map(held -> held.packets).orElse(0L);
            bytes = before.map(held -> held.bytes).orElse(0L);
        }

        private InstalledFlow installed() {
            return new InstalledFlow(flow, packets, bytes);
        }
    }

    private final CookieOwner owner;
    private final NavigableMap<FlowKey, Held> flows = new TreeMap<>();
    private final SortedMap<Integer, Group> groups = new TreeMap<>();
    private final Map<Integer, Integer> limits = new TreeMap<>();

    FlowTables(CookieOwner owner) {
        this.owner = owner;
    }

    List<Flow> flows() {
        return flows.values().stream().map(held -> held.flow).toList();
    }

    SortedMap<Integer, Group> groups() {
        return Collections.unmodifiableSortedMap(groups);
    }

    SwitchSnapshot snapshot(Map<String, SwitchPort> ports) {
        var own = new TreeMap<FlowKey, InstalledFlow>();
        var foreign = new ArrayList<InstalledFlow>();
        flows.forEach((key, held) -> {
            if (owner.owns(held.flow.cookie())) {
                own.put(key, held.installed());
            } else {
                foreign.add(held.installed());
            }
        });
        return new SwitchSnapshot(FlowMap.of(own), foreign, new TreeMap<>(ports), groups);
    }

    void count(FlowKey key) {
        Held held = flows.get(key);
        if (held != null) {
            held.packets++;
            held.bytes += PACKET_BYTES;
        }
    }

    /** Applies the controller's change atomically, or rejects all of it. */
    void change(FlowDelta delta) throws DatapathException {
        for (Flow flow : delta.add()) {
            Optional<String> refusal = FlowRules.refusal(flow);
            if (refusal.isPresent()) {
                throw refused(refusal.get(), flow);
            }
        }
        var after = new TreeMap<>(flows);
        for (FlowKey key : delta.delete()) {
            Held held = after.get(key);
            if (held != null && owner.owns(held.flow.cookie())) {
                after.remove(key);
            }
        }
        for (Flow flow : delta.add()) {
            after.put(flow.key(), added(flow, after));
            if (tooMany(after.keySet(), flow.key().table())) {
                throw refused("FLOW_MOD_FAILED/OFPFMFC_TABLE_FULL", flow);
            }
        }
        delta.putGroups().forEach(group -> groups.put(group.id(), group));
        delta.deleteGroups().forEach(groups::remove);
        flows.clear();
        flows.putAll(after);
    }

    private boolean tooMany(Collection<FlowKey> keys, int table) {
        Integer most = limits.get(table);
        return most != null && keys.stream().filter(key -> key.table() == table).count() > most;
    }

    private static DatapathException refused(String error, Flow flow) {
        return new DatapathException(Outcome.REFUSED, "the switch rejected flow %s: %s".formatted(flow, error));
    }

    private static Held added(Flow flow, Map<FlowKey, Held> among) {
        return new Held(flow, Optional.ofNullable(among.get(flow.key())));
    }

    // ---- external modifications ----

    void clear() {
        flows.clear();
        groups.clear();
    }

    void limit(int table, int mostFlows) {
        limits.put(table, mostFlows);
    }

    void unlimited() {
        limits.clear();
    }

    void put(Flow flow) {
        FlowRules.refusal(flow).ifPresent(error -> {
            throw new IllegalArgumentException("%s: %s".formatted(flow, error));
        });
        flows.put(flow.key(), added(flow, flows));
    }

    boolean remove(FlowKey key) {
        return flows.remove(key) != null;
    }

    boolean alter(FlowKey key, UnaryOperator<Flow> change) {
        Held held = flows.get(key);
        if (held == null) {
            return false;
        }
        Flow altered = change.apply(held.flow);
        if (!altered.key().equals(key)) {
            throw new IllegalArgumentException("the key must remain %s, but is %s".formatted(key, altered.key()));
        }
        flows.put(key, new Held(altered, Optional.of(held)));
        return true;
    }

    /** Removes a group and the flows that use it. */
    boolean removeGroup(int id) {
        boolean there = groups.remove(id) != null;
        flows.values()
                .removeIf(held -> held.flow.instructions().stream()
                        .anyMatch(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                                && actions.contains(new Action.ToGroup(id))));
        return there;
    }
}
