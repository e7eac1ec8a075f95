package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.SwitchIntent.Port;
import io.quorumlb.ovs.pipeline.SwitchIntent.SegmentPort;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Handles a member or another host in a segment that calls a VIP. A {@code source_nat} or {@code direct} pool serves
 * it. A {@code nat} pool rejects it, because no node can translate the reply: a member in the client's subnet sends it
 * directly, and the nodes send all other replies to the router.
 */
final class SegmentClientFlows {
    /** The reason that a trace gives. */
    static final String REJECTION =
            "the client is in a segment, which a nat pool cannot serve; use forwarding source_nat or direct";

    private static final int ICMP = 860;
    /** Above the flow that takes all other packets from a segment for replies. */
    private static final int VIP = 850;

    private static final int REJECT_BY_PORT = 201;
    private static final int REJECT_BY_ADDRESS = 200;

    /** In {@code reg14}: the packet arrived in a segment, and the VIP is elsewhere. */
    private static final int FROM_SEGMENT = 1;

    private SegmentClientFlows() {}

    /** Adds the table 0 flows that accept requests for each VIP on the dedicated ports of the other segments. */
    static void addIngress(SwitchIntent intent, FlowList flows) {
        if (!intent.segmentClients()) {
            return;
        }
        long cookie = Cookie.of(Cookie.Kind.INGRESS, 0, 0);
        for (IpAddress vip :
                intent.listeners().stream().map(ServedListener::vip).distinct().toList()) {
            int home = intent.portOf(vip).number();
            for (SegmentPort segment : intent.segments().values()) {
                Port port = segment.port();
                if (!port.shared() && port.number() != home) {
                    flows.add(
                            PipelineTable.INGRESS,
                            ICMP,
                            Headers.to(IngressFlows.icmpToNode(port, vip.family()), vip),
                            cookie,
                            Pipeline.goTo(PipelineTable.ECHO));
                    flows.add(
                            PipelineTable.INGRESS,
                            VIP,
                            Headers.to(IngressFlows.toNode(port, vip.family()), vip),
                            cookie,
                            Instruction.ApplyActions.of(new Action.SetField(Field.REG14, FROM_SEGMENT, FROM_SEGMENT)),
                            Pipeline.goTo(PipelineTable.LISTENER));
                }
            }
        }
    }

    /** Adds the table 10 flows that reject the clients of a {@code nat} pool: by their port, or through the router. */
    static void addRejections(SwitchIntent intent, ServedPool pool, FlowList flows) {
        if (!rejects(intent, pool)) {
            return;
        }
        long cookie = Cookie.of(Cookie.Kind.NAT_NEIGHBOUR, pool.id(), 0);
        Match ofPool = SlotSets.ofPool(pool.id());
        flows.add(
                PipelineTable.SLOT_FUNCTION,
                REJECT_BY_PORT,
                ofPool.with(Field.REG14, FROM_SEGMENT, FROM_SEGMENT),
                cookie,
                SlotSets.rejection());
        for (InterfacePrefix network : memberNetworks(intent, pool)) {
            Match ip =
                    Headers.ip(network.address().family()).with(ofPool.terms().getFirst());
            flows.add(
                    PipelineTable.SLOT_FUNCTION,
                    REJECT_BY_ADDRESS,
                    Headers.fromNetwork(ip, network),
                    cookie,
                    SlotSets.rejection());
        }
    }

    /** Returns true if the pool rejects a client with this address. */
    static boolean rejects(SwitchIntent intent, ServedPool pool, IpAddress client) {
        return rejects(intent, pool)
                && memberNetworks(intent, pool).stream().anyMatch(network -> network.contains(client));
    }

    private static boolean rejects(SwitchIntent intent, ServedPool pool) {
        return intent.segmentClients() && pool.forwarding() == Forwarding.NAT;
    }

    private static SortedSet<InterfacePrefix> memberNetworks(SwitchIntent intent, ServedPool pool) {
        SortedSet<InterfacePrefix> networks = new TreeSet<>();
        for (ServedMember member : pool.members()) {
            Optional.ofNullable(intent.segments().get(member.segment()))
                    .map(segment -> segment.prefixes().get(member.address().family()))
                    .ifPresent(networks::add);
        }
        return networks;
    }
}
