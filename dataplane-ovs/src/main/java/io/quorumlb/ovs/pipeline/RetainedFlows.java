package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.InstalledMeter;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.pipeline.admission.ClientRateFlows;
import io.quorumlb.ovs.pipeline.admission.ConnectionRateFlows;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.pipeline.slot.SlotMarkFlows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Selects the installed flows that stay in the switch although no intent produces them: those of pools and listeners
 * whose flows cannot be computed at present. The selection needs only the flows, so it also works after a restart of
 * the controller.
 *
 * @param pools ids of the pools that keep their flows
 * @param listeners the listeners that keep their flows
 */
public record RetainedFlows(SortedSet<Integer> pools, List<ServedListener> listeners) {
    public static final RetainedFlows NONE = new RetainedFlows(new TreeSet<>(), List.of());

    public RetainedFlows {
        pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
        listeners = List.copyOf(listeners);
    }

    public boolean isEmpty() {
        return pools.isEmpty() && listeners.isEmpty();
    }

    /** Returns true if this retains every pool and listener that the other retains. */
    public boolean covers(RetainedFlows other) {
        return pools.containsAll(other.pools) && listeners.containsAll(other.listeners);
    }

    /**
     * Returns the desired flows and the retained ones. A desired flow replaces a retained flow with the same key, with
     * one exception: a listener of a retained pool keeps its choice of slots, such as its fallback pool.
     */
    public FlowSet merge(FlowSet desired, FlowSet installed) {
        if (isEmpty()) {
            return desired;
        }
        SortedMap<Integer, SlotFlows> slots = new TreeMap<>();
        desired.pools().forEach(pool -> slots.put(pool.pool(), pool.slots()));
        pools.forEach(pool -> slots.put(pool, installed.pool(pool).slots()));
        return FlowSet.of(merge(withoutSlots(desired), withoutSlots(installed)), slots)
                .with(desired.pool(0).prefixes());
    }

    private static List<Flow> withoutSlots(FlowSet flows) {
        return flows.withoutSlots().stream().map(InstalledFlow::flow).toList();
    }

    /** As {@link #merge(FlowSet, FlowSet)}, for the flows that are not in compact form. */
    public List<Flow> merge(List<Flow> desired, List<Flow> installed) {
        SortedMap<FlowKey, Flow> retained = new TreeMap<>();
        SortedMap<FlowKey, Flow> choices = new TreeMap<>();
        // The intent decides which node responds for an owned VIP, even if all its listeners are retained.
        List<ServedListener> withVipFlows = listeners.stream()
                .filter(listener -> desired.stream().noneMatch(flow -> IngressFlows.accepts(flow, listener.vip())))
                .toList();
        for (Flow flow : installed) {
            boolean ofPool = pools.contains(Cookie.pool(flow.cookie()));
            // Without this a deleted listener would keep taking the packets of its port.
            boolean choice = flow.key().table() == PipelineTable.LISTENER.id();
            boolean ofVip = Cookie.pool(flow.cookie()) == 0;
            if ((ofPool && !choice)
                    || (ofVip ? withVipFlows : listeners).stream().anyMatch(listener -> serves(flow, listener))) {
                retained.put(flow.key(), flow);
            } else if (ofPool && Cookie.isKind(flow.cookie(), Cookie.Kind.LISTENER)) {
                choices.put(flow.key(), flow);
            }
        }
        if (retained.keySet().stream()
                .anyMatch(key -> key.match().term(Field.PKT_MARK).isPresent())) {
            // These flows keep the nftables rule in place.
            installed.stream()
                    .filter(flow -> SlotMarkFlows.portOf(flow.key()).isPresent())
                    .forEach(flow -> retained.put(flow.key(), flow));
        }
        if (retained.values().stream().anyMatch(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.CLIENT_RATE))) {
            // These flows carry the retained listeners' first packets to and from nftables.
            installed.stream().filter(ClientRateFlows::isShared).forEach(flow -> retained.put(flow.key(), flow));
        }
        List<Flow> merged = new ArrayList<>();
        for (Flow flow : desired) {
            Flow found = choices.get(flow.key());
            merged.add(found != null && found.cookie() == flow.cookie() ? found : flow);
            retained.remove(flow.key());
        }
        merged.addAll(retained.values());
        return merged;
    }

    /** Returns the desired groups and the retained ones, by ID. */
    public SortedMap<Integer, Group> mergeGroups(
            SortedMap<Integer, Group> desired, SortedMap<Integer, Group> installed) {
        SortedMap<Integer, Group> merged = new TreeMap<>(installed);
        merged.keySet().removeIf(group -> !usesGroupOf(SlotFunctions.poolOf(group)));
        merged.putAll(desired);
        return merged;
    }

    /** Returns the desired meters, and the installed ones that a retained flow needs, by ID. */
    public SortedMap<Integer, Meter> mergeMeters(
            SortedMap<Integer, Meter> desired, SortedMap<Integer, InstalledMeter> installed, FlowSet merged) {
        SortedMap<Integer, Meter> meters = new TreeMap<>(desired);
        for (Flow flow : isEmpty() ? List.<Flow>of() : withoutSlots(merged)) {
            ConnectionRateFlows.meterOf(flow)
                    .ifPresent(id -> Optional.ofNullable(installed.get(id))
                            .flatMap(InstalledMeter::meter)
                            .ifPresent(meter -> meters.putIfAbsent(id, meter)));
        }
        return meters;
    }

    private boolean usesGroupOf(int pool) {
        return pools.contains(pool) || listeners.stream().anyMatch(listener -> listener.reaches(pool));
    }

    /** Returns the ids of the listeners whose packets get a slot from these flows. */
    public static SortedSet<Integer> forwardingListeners(Collection<Flow> installed) {
        SortedSet<Integer> ids = new TreeSet<>();
        for (Flow flow : installed) {
            if (flow.key().table() == PipelineTable.SLOT_FUNCTION.id()
                    && Cookie.isKind(flow.cookie(), Cookie.Kind.LISTENER)) {
                ids.add(Cookie.object(flow.cookie()));
            }
        }
        return ids;
    }

    /** Returns true if the flow handles the listener's requests, its replies or its VIP. */
    private static boolean serves(Flow flow, ServedListener listener) {
        if (Cookie.isKind(flow.cookie(), Cookie.Kind.LISTENER)
                || Cookie.isKind(flow.cookie(), Cookie.Kind.SOURCE_FILTER)) {
            return Cookie.object(flow.cookie()) == listener.id();
        }
        Match match = flow.key().match();
        Optional<Match.Term> listenerId = match.term(Field.REG3);
        if (listenerId.isPresent()) {
            return listenerId.get().value() == listener.id();
        }
        IpAddress vip = listener.vip();
        if (flow.key().table() == PipelineTable.CLIENT_REPLY.id()) {
            return match.terms().contains(Headers.term(Headers.source(vip.family()), vip));
        }
        List<Field> addressed = switch (vip.family()) {
            case IPV4 -> List.of(Headers.destination(vip.family()), Field.ARP_TPA);
            case IPV6 -> List.of(Headers.destination(vip.family()), Field.ND_TARGET);
        };
        return addressed.stream().anyMatch(field -> match.terms().contains(Headers.term(field, vip)))
                || flow.instructions().stream()
                        .anyMatch(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                                && actions.contains(Headers.setSource(vip)));
    }
}
