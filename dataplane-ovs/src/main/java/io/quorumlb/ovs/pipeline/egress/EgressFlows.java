package io.quorumlb.ovs.pipeline.egress;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.egress.Priorities.TtlPriority;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.EgressPriority;
import io.quorumlb.ovs.pipeline.priority.ReturnEgressPriority;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tables 20, 21 and 25: decrement the TTL, write the MAC addresses and send the packet. */
public final class EgressFlows {
    private static final int TTL_EXPIRED_MAX = 1;
    /** OpenFlow port numbers start at 1. */
    private static final int NO_PORT = 0;

    private EgressFlows() {}

    /**
     * Returns the actions that send a packet out of a port, even if it arrived there. OpenFlow drops a plain output to
     * the ingress port, so they clear {@code in_port} first.
     */
    public static List<Action> output(Port port) {
        return List.of(new Action.SetField(Field.IN_PORT, NO_PORT), new Action.Output(port.number()));
    }

    /** Adds the flow that sends to each member of a pool. */
    public static void addMembers(
            SwitchIntent intent, ServedPool pool, List<ServedListener> listeners, FlowList flows) {
        for (ServedMember member : pool.members()) {
            SegmentPort segment = intent.segments().get(member.segment());
            if (segment == null) {
                continue;
            }
            Match ofMember = Match.of().with(Field.REG2, member.id());
            Optional<MacAddress> mac = member.mac();
            if (mac.isEmpty()) {
                flows.add(EgressPriority.MEMBER, ofMember, Cookie.of(Cookie.Kind.NO_MAC, pool.id(), member.id()));
                continue;
            }
            if (pool.forwarding() == Forwarding.TUNNEL) {
                // The mode adds a flow that leads into the tunnel.
                continue;
            }
            if (LeaseFlows.isGated(pool)) {
                if (!pool.tracking().lostTcp().contains(member.id())) {
                    listeners.forEach(listener -> LeaseFlows.add(intent, pool, listener, member, flows));
                }
                // An ICMP error delivers no data, and needs no lease.
                ofMember = Headers.icmp(member.address().family()).with(Field.REG2, member.id());
            }
            Port port = segment.port();
            boolean hairpin = pool.forwarding() != Forwarding.NAT
                    || port.number() == intent.uplink().number();
            flows.add(
                    EgressPriority.MEMBER,
                    ofMember,
                    Cookie.of(Cookie.Kind.EGRESS, pool.id(), member.id()),
                    new Instruction.ApplyActions(send(port, mac.get(), hairpin)));
        }
    }

    /** Adds the flows that all pools share. */
    public static void addShared(SwitchIntent intent, FlowList flows) {
        flows.addTables(Feature.EGRESS);
        for (IpFamily family : IpFamily.values()) {
            dropExpired(TtlPriority.EXPIRED, Headers.ip(family), flows);
            dropExpired(ReturnEgressPriority.EXPIRED, Headers.ip(family), flows);
            flows.add(
                    TtlPriority.DECREMENT,
                    Headers.ip(family),
                    Cookie.of(Cookie.Kind.EGRESS, 0, 0),
                    Instruction.ApplyActions.of(new Action.DecTtl()),
                    goTo(PipelineTable.EGRESS));
            addReturn(intent, family, flows);
        }
        ClientRouteFlows.addNat(intent, flows);
    }

    private static void addReturn(SwitchIntent intent, IpFamily family, FlowList flows) {
        Optional<MacAddress> router = intent.nextHop(family);
        if (router.isEmpty()) {
            flows.add(ReturnEgressPriority.NEXT_HOP, Headers.ip(family), Cookie.of(Cookie.Kind.NO_MAC, 0, 0));
            return;
        }
        Port uplink = intent.uplink();
        boolean hairpin = intent.segments().values().stream()
                .anyMatch(segment -> segment.port().number() == uplink.number());

        flows.add(
                ReturnEgressPriority.NEXT_HOP,
                Headers.ip(family),
                Cookie.of(Cookie.Kind.EGRESS, 0, 0),
                route(uplink, router.get(), hairpin));
    }

    /** Returns the instruction that decrements the TTL and sends a packet to a router. */
    static Instruction route(Port port, MacAddress router, boolean hairpin) {
        List<Action> actions = new ArrayList<>(List.of(new Action.DecTtl()));
        actions.addAll(send(port, router, hairpin));
        return new Instruction.ApplyActions(actions);
    }

    /**
     * Returns the actions that send a packet to a neighbour.
     *
     * @param hairpin whether the packet can have arrived on that port
     */
    private static List<Action> send(Port port, MacAddress to, boolean hairpin) {
        List<Action> actions = new ArrayList<>();
        actions.add(new Action.SetField(Field.ETH_SRC, port.mac().value()));
        actions.add(new Action.SetField(Field.ETH_DST, to.value()));
        actions.addAll(hairpin ? output(port) : List.of(new Action.Output(port.number())));
        return actions;
    }

    /** Drops the given IP packets if they have expired, because dec_ttl would send them through the switch's slow path. */
    public static void dropExpired(Priority priority, Match packets, FlowList flows) {
        dropUpTo(TTL_EXPIRED_MAX, priority, packets, flows);
    }

    /** Drops the given IP packets if their TTL is at most the limit. */
    public static void dropUpTo(int ttlMax, Priority priority, Match packets, FlowList flows) {
        for (int ttl = 0; ttl <= ttlMax; ttl++) {
            flows.add(
                    priority,
                    packets.with(Field.IP_TTL, ttl),
                    Cookie.of(Cookie.Kind.TTL, 0, priority.table().id()));
        }
    }
}
