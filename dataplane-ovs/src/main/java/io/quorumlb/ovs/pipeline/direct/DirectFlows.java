package io.quorumlb.ovs.pipeline.direct;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.BalancedPackets;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.direct.Priorities.NodeMemberPriority;
import io.quorumlb.ovs.pipeline.egress.EgressFlows;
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
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.MemberPriority;
import io.quorumlb.ovs.pipeline.priority.UnDnatPriority;
import java.util.List;

/**
 * The flows of {@code direct} pools. A request keeps its addresses and ports, so only its MAC addresses and TTL change.
 * The member has the VIP and replies to the client itself.
 */
public final class DirectFlows {
    /** Makes a node pass the packet to its host. See {@link BalancedPackets}. */
    public static final Action MARK_BALANCED = new Action.SetField(Field.IP_TTL, BalancedPackets.TTL);

    private final SwitchIntent intent;
    private final FlowList flows;

    public DirectFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
    }

    /** Adds the flows that all direct pools share. */
    public void addShared() {
        addReplies();
        flows.addTables(Feature.DIRECT, List.of(PipelineTable.NODE_MEMBER));
        for (IpFamily family : IpFamily.values()) {
            EgressFlows.dropUpTo(BalancedPackets.TTL, NodeMemberPriority.EXPIRED, Headers.ip(family), flows);
            flows.add(
                    NodeMemberPriority.MARK,
                    Headers.ip(family),
                    Cookie.of(Cookie.Kind.EGRESS, 0, 0),
                    Instruction.ApplyActions.of(MARK_BALANCED),
                    goTo(PipelineTable.EGRESS));
        }
    }

    /** Routes the replies of members whose default route is a gateway address, as it is if they serve {@code nat} too. */
    public void addReplies() {
        List<Port> dedicated = intent.segments().values().stream()
                .map(SegmentPort::port)
                .filter(port -> !port.shared())
                .toList();
        for (ServedListener listener : intent.listeners()) {
            if (intent.returnsDirectly(listener)) {
                Match fromVip = Headers.from(Headers.ip(listener.vip().family()), listener.vip());
                flows.addForVip(
                        listener.vip(),
                        () -> dedicated.forEach(port -> flows.add(
                                UnDnatPriority.DIRECT_REPLY,
                                fromVip.with(Field.IN_PORT, port.number()),
                                Cookie.of(Cookie.Kind.DIRECT_REPLY, 0, 0),
                                goTo(PipelineTable.RETURN_EGRESS))));
            }
        }
    }

    /** Adds one flow per listener and member. It changes nothing, and counts the member's packets. */
    public void addPool(ServedPool pool, List<ServedListener> listeners) {
        for (ServedMember member : pool.members()) {
            SegmentPort segment = intent.segments().get(member.segment());
            if (segment != null) {
                // The MAC address of a tunnel's member may be that of its router.
                boolean onNode = pool.forwarding() == Forwarding.DIRECT
                        && member.mac().filter(segment::isNode).isPresent();
                listeners.forEach(listener -> flows.add(
                        MemberPriority.MEMBER,
                        Match.of().with(Field.REG2, member.id()).with(Field.REG3, listener.id()),
                        Cookie.of(Cookie.Kind.MEMBER, pool.id(), member.id()),
                        goTo(onNode ? PipelineTable.NODE_MEMBER : PipelineTable.TTL)));
            }
        }
    }
}
