package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.SwitchIntent.Port;
import io.quorumlb.ovs.pipeline.SwitchIntent.SegmentPort;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds the flows for a {@link SwitchIntent}. Forwarding is stateless in both directions, so any node can forward any
 * packet.
 *
 * <p>Registers: {@code reg0} pool or slot set, {@code reg1} slot, {@code reg2} member, {@code reg3} listener.
 */
public final class Pipeline {
    private static final int TTL_EXPIRED_MAX = 1;
    private static final List<PipelineTable> SHARED_PORT_TABLES =
            List.of(PipelineTable.ASKED_VIP, PipelineTable.ANSWERING_VIP);

    private final SwitchIntent intent;
    private final FlowList flows = new FlowList();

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
        pipeline.addMisses();
        IngressFlows.add(intent, pipeline.flows);
        NeighbourAnnouncementFlows.add(intent, pipeline.flows);
        ResponderFlows.addShared(pipeline.flows);
        ListenerFlows.add(intent, pipeline.flows);
        HandoverFlows.shared(pipeline.flows);
        NatFlows.addShared(pipeline.flows);
        SlotFunctions.fingerprint().forEach(pipeline.flows::add);
        intent.pools().forEach(pipeline::addPool);
        pipeline.addSharedPortMisses();
        pipeline.addSharedEgress();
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
                && before.pools().size() == after.pools().size();
        SortedSet<Integer> changed = new TreeSet<>();
        Iterator<ServedPool> others = after.pools().iterator();
        for (ServedPool pool : sameEnvironment ? before.pools() : List.<ServedPool>of()) {
            ServedPool other = others.next();
            // The announcement flows for member addresses belong to no pool, and a fallback depends on which pools
            // exist.
            if (!pool.equals(other)) {
                if (other.id() != pool.id() || !locations(pool).equals(locations(other))) {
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

    /** Adds an explicit miss flow to each table, so that misses are counted. */
    private void addMisses() {
        for (PipelineTable table : PipelineTable.values()) {
            if (table != PipelineTable.MARKER && !SHARED_PORT_TABLES.contains(table)) {
                addMiss(table);
            }
        }
    }

    /**
     * These tables are usually empty. Adding their miss flows only on demand lets a switch programmed by an older
     * version keep its flows unchanged.
     */
    private void addSharedPortMisses() {
        if (flows.uses(PipelineTable.ANSWERING_VIP)) {
            SHARED_PORT_TABLES.forEach(this::addMiss);
        }
    }

    private void addMiss(PipelineTable table) {
        flows.add(table, 0, Match.of(), Cookie.of(Cookie.Kind.MISS, 0, table.id()));
    }

    private void addPool(ServedPool pool) {
        List<ServedListener> listeners = intent.listeners().stream()
                .filter(listener -> listener.reaches(pool.id()))
                .toList();
        listeners.forEach(listener -> flows.add(
                listener.fallsBackTo(pool.id())
                        ? SlotFunctions.fallback(intent.slotFunction(), pool, listener)
                        : SlotFunctions.flow(intent.slotFunction(), pool, listener)));
        SlotSets.add(pool, listeners, flows);
        HandoverFlows.add(pool, listeners, intent.datapath(), intent.zones(), flows);
        SortedMap<Integer, SharedPorts> shared = new TreeMap<>();
        pool.members()
                .forEach(member -> addMember(
                        pool,
                        member,
                        listeners,
                        shared.computeIfAbsent(member.port(), port -> new SharedPorts(port, listeners))));
        flows.add(GenerationMarker.flow(pool));
    }

    private void addMember(ServedPool pool, ServedMember member, List<ServedListener> listeners, SharedPorts shared) {
        SegmentPort segment = intent.segments().get(member.segment());
        if (segment == null) {
            return;
        }
        Port port = segment.port();
        listeners.forEach(listener -> NatFlows.add(listener, pool.id(), member, port, shared, intent.zones(), flows));
        Match ofMember = Match.of().with(Field.REG2, member.id());
        Optional<MacAddress> mac = member.mac();
        if (mac.isEmpty()) {
            flows.add(PipelineTable.EGRESS, 100, ofMember, Cookie.of(Cookie.Kind.NO_MAC, pool.id(), member.id()));
            return;
        }
        flows.add(
                PipelineTable.EGRESS,
                100,
                ofMember,
                Cookie.of(Cookie.Kind.EGRESS, pool.id(), member.id()),
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.ETH_SRC, port.mac().value()),
                        new Action.SetField(Field.ETH_DST, mac.get().value()),
                        new Action.Output(port.number())));
    }

    /** Adds the egress flows that all pools share. */
    private void addSharedEgress() {
        for (IpFamily family : IpFamily.values()) {
            dropExpired(PipelineTable.TTL, family);
            dropExpired(PipelineTable.RETURN_EGRESS, family);
            flows.add(
                    PipelineTable.TTL,
                    10,
                    Headers.ip(family),
                    Cookie.of(Cookie.Kind.EGRESS, 0, 0),
                    Instruction.ApplyActions.of(new Action.DecTtl()),
                    goTo(PipelineTable.EGRESS));
            addReturnEgress(family);
        }
    }

    private void addReturnEgress(IpFamily family) {
        Optional<MacAddress> router = intent.nextHop(family);
        if (router.isEmpty()) {
            flows.add(PipelineTable.RETURN_EGRESS, 100, Headers.ip(family), Cookie.of(Cookie.Kind.NO_MAC, 0, 0));
            return;
        }
        flows.add(
                PipelineTable.RETURN_EGRESS,
                100,
                Headers.ip(family),
                Cookie.of(Cookie.Kind.EGRESS, 0, 0),
                Instruction.ApplyActions.of(
                        new Action.DecTtl(),
                        new Action.SetField(Field.ETH_SRC, intent.uplink().mac().value()),
                        new Action.SetField(Field.ETH_DST, router.get().value()),
                        new Action.Output(intent.uplink().number())));
    }

    /** Drops expired packets explicitly, because dec_ttl would send them through the switch's slow path. */
    private void dropExpired(PipelineTable table, IpFamily family) {
        for (int ttl = 0; ttl <= TTL_EXPIRED_MAX; ttl++) {
            flows.add(
                    table, 200, Headers.ip(family).with(Field.IP_TTL, ttl), Cookie.of(Cookie.Kind.TTL, 0, table.id()));
        }
    }

    static Instruction goTo(PipelineTable table) {
        return new Instruction.GotoTable(table.id());
    }
}
