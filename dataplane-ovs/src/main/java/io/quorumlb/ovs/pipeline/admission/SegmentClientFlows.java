package io.quorumlb.ovs.pipeline.admission;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.priority.SlotFunctionPriority;
import io.quorumlb.ovs.pipeline.slot.SlotSets;

/**
 * Handles a member or another host in a segment that calls a VIP. A {@code source_nat} or {@code direct} pool serves
 * it. A {@code nat} pool rejects it, because no node can translate the reply: a member in the client's subnet sends it
 * directly, and the nodes send all other replies to the router.
 *
 * <p>A request that comes through the router is never rejected, whatever its source: the members may route the replies
 * through a gateway by policy.
 */
public final class SegmentClientFlows {
    /** In {@code reg14}: the packet arrived in a segment, and the VIP is elsewhere. */
    private static final int FROM_SEGMENT = 1;

    private SegmentClientFlows() {}

    /** Adds the table 0 flows that accept requests for each VIP on the dedicated ports of the other segments. */
    public static void addIngress(SwitchIntent intent, FlowList flows) {
        intent.listeners().stream()
                .map(ServedListener::vip)
                .distinct()
                .forEach(vip -> flows.addForVip(vip, () -> addIngress(intent, vip, flows)));
    }

    private static void addIngress(SwitchIntent intent, IpAddress vip, FlowList flows) {
        long cookie = Cookie.of(Cookie.Kind.INGRESS, 0, 0);
        int home = intent.portOf(vip).number();
        for (SegmentPort segment : intent.segments().values()) {
            Port port = segment.port();
            if (!port.shared() && port.number() != home) {
                flows.add(
                        IngressPriority.SEGMENT_CLIENT_ICMP,
                        Headers.to(IngressFlows.icmpToNode(port, vip.family()), vip),
                        cookie,
                        goTo(PipelineTable.ECHO));
                flows.add(
                        IngressPriority.SEGMENT_CLIENT,
                        Headers.to(IngressFlows.toNode(port, vip.family()), vip),
                        cookie,
                        Instruction.ApplyActions.of(new Action.SetField(Field.REG14, FROM_SEGMENT, FROM_SEGMENT)),
                        goTo(PipelineTable.LISTENER));
            }
        }
    }

    /** Adds the table 10 flow with which a {@code nat} pool rejects the requests that arrived in a segment. */
    public static void addRejection(ServedPool pool, FlowList flows) {
        if (pool.forwarding() == Forwarding.NAT) {
            flows.add(
                    SlotFunctionPriority.SEGMENT_CLIENT,
                    SlotSets.ofPool(pool.id()).with(Field.REG14, FROM_SEGMENT, FROM_SEGMENT),
                    Cookie.of(Cookie.Kind.NAT_NEIGHBOUR, pool.id(), 0),
                    SlotSets.rejection());
        }
    }
}
