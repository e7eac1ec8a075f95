package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.pipeline.admission.SegmentClientFlows;
import io.quorumlb.ovs.pipeline.affinity.AffinityFlows;
import io.quorumlb.ovs.pipeline.claim.YieldFlows;
import io.quorumlb.ovs.pipeline.direct.VipProbeFlows;
import io.quorumlb.ovs.pipeline.egress.EgressFlows;
import io.quorumlb.ovs.pipeline.filter.NodePortFlows;
import io.quorumlb.ovs.pipeline.filter.SourceFilterFlows;
import io.quorumlb.ovs.pipeline.fragment.FragmentFlows;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.pipeline.ingress.NeighbourAnnouncementFlows;
import io.quorumlb.ovs.pipeline.ingress.ResponderFlows;
import io.quorumlb.ovs.pipeline.ingress.VlanFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SharedPorts;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.limit.ClientLimitFlows;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.listener.ListenerFlows;
import io.quorumlb.ovs.pipeline.sharedport.SharedPortFlows;
import io.quorumlb.ovs.pipeline.sharedport.SharedPortTrackingFlows;
import io.quorumlb.ovs.pipeline.slot.GenerationMarker;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.pipeline.slot.SlotMarkFlows;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.sourcenat.PathCheckFlows;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatReplyFlows;
import io.quorumlb.ovs.pipeline.tracking.ConnectionTableFlows;
import io.quorumlb.ovs.pipeline.tracking.CopyFlows;
import io.quorumlb.ovs.pipeline.tunnel.TunnelFlows;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the flows for a {@link SwitchIntent}. Listeners, slots and egress are the same in all forwarding modes; {@link
 * ForwardingFlows} adds the rest.
 *
 * <p>Ingress, listener, slot, NAT and egress tables are in every switch. The other features add theirs on demand.
 *
 * <p>Registers: {@code reg0} pool or slot set, {@code reg1} slot, {@code reg2} member, {@code reg3} listener.
 */
public final class Pipeline {
    private final SwitchIntent intent;
    private final FlowList flows = new FlowList();
    private final Map<Forwarding, ForwardingFlows> modes = new EnumMap<>(Forwarding.class);

    private final Map<Integer, List<ServedListener>> listenersByPool = new HashMap<>();

    private Pipeline(SwitchIntent intent, IntPredicate pools) {
        this.intent = intent;
        for (ServedListener listener : intent.listeners()) {
            if (listener.reachesOtherPools() || pools.test(listener.poolId())) {
                listener.pools()
                        .forEach(pool -> listenersByPool
                                .computeIfAbsent(pool, _ -> new ArrayList<>())
                                .add(listener));
            }
        }
    }

    private List<ServedListener> listenersOf(ServedPool pool) {
        return listenersByPool.getOrDefault(pool.id(), List.of());
    }

    /**
     * Returns all desired flows. The result depends only on the intent.
     *
     * @throws IllegalArgumentException if the intent is ambiguous: two listeners match the same packets or the same
     *     replies, or a member's address family differs from its VIP's
     */
    public static List<Flow> flows(SwitchIntent intent) {
        return build(intent, _ -> true).flows();
    }

    /** Returns the result of {@link #flows(SwitchIntent)} in compact form. */
    public static FlowSet flowSet(SwitchIntent intent) {
        return build(intent, _ -> true).toSet();
    }

    /** Builds at least the flows of the selected pools and those of no pool. */
    static FlowList build(SwitchIntent intent, IntPredicate selected) {
        var pipeline = new Pipeline(intent, _ -> true);

        VlanFlows.add(intent, pipeline.flows);
        IngressFlows.add(intent, pipeline.flows);
        intent.segments().values().forEach(segment -> YieldFlows.add(segment, pipeline.flows));
        NeighbourAnnouncementFlows.add(intent, pipeline.flows);
        ResponderFlows.addShared(pipeline.flows);
        ClientLimitFlows.add(intent, pipeline.flows);
        SegmentClientFlows.addIngress(intent, pipeline.flows);
        intent.probes().ifPresent(probes -> VipProbeFlows.add(intent, probes, pipeline.flows));
        intent.tunnels().ifPresent(tunnels -> TunnelFlows.addTunnels(intent, tunnels, pipeline.flows));
        ListenerFlows.add(intent, pipeline.flows);
        SourceFilterFlows.addShared(intent.filters(), pipeline.flows);
        FragmentFlows.add(intent, pipeline.flows);
        SlotMarkFlows.addShared(intent, pipeline.flows);
        SlotSets.addShared(pipeline.flows);
        intent.replication().ifPresent(replication -> {
            ConnectionTableFlows.addShared(intent, replication, pipeline.flows);
            SharedPortTrackingFlows.addShared(pipeline.flows);
            AffinityFlows.addShared(intent, replication, pipeline.flows);
        });
        SortedSet<Forwarding> modes = modes(intent);
        modes.forEach(mode -> pipeline.flowsOf(mode).shared().run());
        // A switch with only nat pools needs no relays.
        if (modes.size() > 1 || intent.tunnels().isPresent()) {
            SourceNatReplyFlows.addRelays(intent, pipeline.flows);
        }
        if (!modes.contains(Forwarding.SOURCE_NAT)) {
            SourceNatReplyFlows.addAfterLastPool(intent, pipeline.flows);
        }
        SlotFunctions.fingerprint().forEach(pipeline.flows::add);
        intent.pools().stream().filter(pool -> selected.test(pool.id())).forEach(pipeline::addPool);
        // One pool with a shared member port brings the tables for all of them into use.
        for (ServedPool pool : intent.pools()) {
            if (!selected.test(pool.id())
                    && !SharedPortFlows.inUse(pipeline.flows)
                    && SharedPorts.exist(pool, pipeline.listenersOf(pool))) {
                pipeline.addPool(pool);
            }
        }
        SharedPortFlows.addShared(intent, pipeline.flows);
        EgressFlows.addShared(intent, pipeline.flows);
        return pipeline.flows;
    }

    /**
     * Returns the desired flows whose cookies name one of the pools.
     *
     * @throws IllegalArgumentException as {@link #flows(SwitchIntent)}, for these pools
     */
    public static FlowSet flowSet(SwitchIntent intent, SortedSet<Integer> pools) {
        var selected = new BitSet();
        pools.forEach(selected::set);
        var pipeline = new Pipeline(intent, selected::get);
        ListenerFlows.add(
                intent,
                intent.listeners().stream()
                        .filter(listener -> selected.get(listener.poolId()))
                        .toList(),
                pipeline.flows);
        pools.forEach(id -> intent.pool(id).ifPresent(pipeline::addPool));
        return pipeline.flows.toSet();
    }

    /**
     * Returns the fixed meters to write before flows that use the given ones. A switch that loses its meters deletes
     * only the flows that start with one, so the meter of a group of clients brings its limit's total meter with it.
     */
    public static List<Meter> metersFor(Set<Integer> used) {
        Set<Integer> totals = Stream.of(ControllerLimit.values())
                .filter(limit -> limit.groups().stream().anyMatch(group -> used.contains(group.id())))
                .map(limit -> limit.total().id())
                .collect(Collectors.toSet());
        return meters().stream()
                .filter(meter -> used.contains(meter.id()) || totals.contains(meter.id()))
                .toList();
    }

    /** Returns all meters that our flows may use, except those of the listeners' connection rates. */
    public static List<Meter> meters() {
        return Stream.concat(
                        Stream.of(ControllerLimit.values()).flatMap(ControllerLimit::meters),
                        Stream.of(
                                SourceNatFlows.REPORT_METER,
                                PathCheckFlows.METER,
                                CopyFlows.METER,
                                CopyFlows.SYN_METER,
                                AffinityFlows.METER))
                .toList();
    }

    /** Returns the flows that carry the node's local traffic, such as probes, on one port. */
    public static List<Flow> localTraffic(Port port) {
        return IngressFlows.localFlows(port);
    }

    /** Returns the modes whose shared flows the switch needs. Those of {@code nat} are part of every switch. */
    private static SortedSet<Forwarding> modes(SwitchIntent intent) {
        SortedSet<Forwarding> used = new TreeSet<>(List.of(Forwarding.NAT));
        intent.pools().forEach(pool -> used.add(pool.forwarding()));
        intent.listeners().forEach(listener -> used.add(listener.forwarding()));
        return used;
    }

    private ForwardingFlows flowsOf(Forwarding mode) {
        return modes.computeIfAbsent(mode, _ -> ForwardingFlows.of(mode, intent, flows));
    }

    private void addPool(ServedPool pool) {
        List<ServedListener> listeners = listenersOf(pool);
        listeners.forEach(listener -> SlotFunctions.add(intent, pool, listener, flows));
        SegmentClientFlows.addRejection(pool, flows);
        SlotSets.add(pool, listeners, flows);
        ConnectionTableFlows.addPool(intent, pool, listeners, flows);
        AffinityFlows.addPool(intent, pool, listeners, flows);
        NodePortFlows.addPool(intent, pool, listeners, flows);
        flowsOf(pool.forwarding()).ofPool().accept(pool, listeners);
        EgressFlows.addMembers(intent, pool, listeners, flows);
        flows.add(GenerationMarker.flow(pool));
    }
}
