package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Builds the flows for a {@link SwitchIntent}. Listeners, slots and egress are the same in all forwarding modes; {@link
 * ForwardingFlows} adds the rest.
 *
 * <p>Registers: {@code reg0} pool or slot set, {@code reg1} slot, {@code reg2} member, {@code reg3} listener.
 */
public final class Pipeline {
    /**
     * The tables of every switch. The others get their miss flows on demand, so that a switch programmed by an older
     * version keeps its flows unchanged.
     */
    private static final List<PipelineTable> BASE_TABLES = List.of(
            PipelineTable.INGRESS,
            PipelineTable.LISTENER,
            PipelineTable.SLOT_FUNCTION,
            PipelineTable.SLOTS,
            PipelineTable.HANDOVER,
            PipelineTable.MEMBER,
            PipelineTable.UN_DNAT,
            PipelineTable.TTL,
            PipelineTable.EGRESS,
            PipelineTable.RETURN_EGRESS,
            PipelineTable.ECHO,
            PipelineTable.ADVERTISEMENT,
            PipelineTable.FINGERPRINT);

    private final SwitchIntent intent;
    private final FlowList flows = new FlowList();
    private final Map<Forwarding, ForwardingFlows> modes = new EnumMap<>(Forwarding.class);

    private Pipeline(SwitchIntent intent) {
        this.intent = intent;
    }

    /**
     * Returns all desired flows. The result depends only on the intent.
     *
     * @throws IllegalArgumentException if the intent is ambiguous: two listeners match the same packets or the same
     *     replies, or a member's address family differs from its VIP's
     */
    public static List<Flow> flows(SwitchIntent intent) {
        var pipeline = new Pipeline(intent);
        BASE_TABLES.forEach(pipeline.flows::addMiss);
        IngressFlows.add(intent, pipeline.flows);
        NeighbourAnnouncementFlows.add(intent, pipeline.flows);
        ResponderFlows.addShared(pipeline.flows);
        SegmentClientFlows.addIngress(intent, pipeline.flows);
        intent.probes().ifPresent(probes -> VipProbeFlows.add(intent, probes, pipeline.flows));
        ListenerFlows.add(intent, pipeline.flows);
        SlotMarkFlows.addShared(intent, pipeline.flows);
        HandoverFlows.shared(pipeline.flows);
        ConnectionTableFlows.addShared(intent, pipeline.flows);
        SortedSet<Forwarding> modes = modes(intent);
        modes.forEach(mode -> pipeline.flowsOf(mode).addShared());
        // A switch with only nat pools keeps the released flows.
        if (modes.size() > 1) {
            SourceNatReplyFlows.addRelays(intent, pipeline.flows);
        }
        SlotFunctions.fingerprint().forEach(pipeline.flows::add);
        intent.pools().forEach(pipeline::addPool);
        pipeline.addSharedPorts();
        EgressFlows.addShared(intent, pipeline.flows);
        return pipeline.flows.flows();
    }

    /**
     * Returns the desired flows whose cookies name one of the pools.
     *
     * @throws IllegalArgumentException as {@link #flows(SwitchIntent)}, for these pools
     */
    public static List<Flow> flows(SwitchIntent intent, SortedSet<Integer> pools) {
        var pipeline = new Pipeline(intent);
        ListenerFlows.add(
                intent,
                intent.listeners().stream()
                        .filter(listener -> pools.contains(listener.poolId()))
                        .toList(),
                pipeline.flows);
        intent.pools().stream().filter(pool -> pools.contains(pool.id())).forEach(pipeline::addPool);
        return pipeline.flows.flows();
    }

    /**
     * Returns the pools whose flows may differ between two intents; all other flows are the same in both. Empty if
     * flows that belong to no pool may differ too.
     */
    public static Optional<SortedSet<Integer>> changedPools(SwitchIntent before, SwitchIntent after) {
        boolean sameEnvironment = before.uplink().equals(after.uplink())
                && before.nextHops().equals(after.nextHops())
                && before.segments().equals(after.segments())
                && before.listeners().equals(after.listeners())
                && before.routers().equals(after.routers())
                && before.slotFunction() == after.slotFunction()
                && before.zones().equals(after.zones())
                && before.segmentClients() == after.segmentClients()
                && before.replication().equals(after.replication())
                && before.probes().equals(after.probes())
                && before.pools().size() == after.pools().size();
        SortedSet<Integer> changed = new TreeSet<>();
        Iterator<ServedPool> others = after.pools().iterator();
        for (ServedPool pool : sameEnvironment ? before.pools() : List.<ServedPool>of()) {
            ServedPool other = others.next();
            // The announcement flows for member addresses and a mode's shared flows belong to no pool, and a fallback
            // depends on which pools exist.
            if (!pool.equals(other)) {
                if (other.id() != pool.id()
                        || other.forwarding() != pool.forwarding()
                        || other.affinity().isPresent() != pool.affinity().isPresent()
                        || other.tracking().isPresent() != pool.tracking().isPresent()
                        || !locations(pool).equals(locations(other))) {
                    return Optional.empty();
                }
                changed.add(pool.id());
            }
        }
        return sameEnvironment ? Optional.of(changed) : Optional.empty();
    }

    private static List<MemberLocation> locations(ServedPool pool) {
        return pool.members().stream()
                .map(member -> new MemberLocation(member.segment(), member.address(), member.port()))
                .toList();
    }

    /** A member's location. The port matters because a shared port brings further tables into use. */
    private record MemberLocation(String segment, IpAddress address, int port) {}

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

    private void addSharedPorts() {
        if (flows.uses(PipelineTable.ANSWERING_VIP)) {
            flows.addMiss(PipelineTable.ASKED_VIP);
            flows.addMiss(PipelineTable.ANSWERING_VIP);
            if (intent.replication().isPresent()) {
                ReplyEntryFlows.addShared(intent, flows);
                ReplyListenerFlows.addShared(intent, flows);
                AdoptionFlows.addShared(intent.zones(), flows);
            }
        }
    }

    private void addPool(ServedPool pool) {
        List<ServedListener> listeners = intent.listeners().stream()
                .filter(listener -> listener.reaches(pool.id()))
                .toList();
        listeners.forEach(listener -> SlotFunctions.add(intent, pool, listener, flows));
        SegmentClientFlows.addRejection(intent, pool, flows);
        SlotSets.add(pool, listeners, flows);
        HandoverFlows.add(pool, listeners, intent.datapath(), intent.zones(), flows);
        ConnectionTableFlows.addPool(pool, listeners, flows);
        AffinityFlows.addPool(intent, pool, listeners, flows);
        flowsOf(pool.forwarding()).addPool(pool, listeners);
        EgressFlows.addMembers(intent, pool, flows);
        flows.add(GenerationMarker.flow(pool));
    }

    static Instruction goTo(PipelineTable table) {
        return new Instruction.GotoTable(table.id());
    }
}
