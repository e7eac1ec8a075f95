package io.quorumlb.ovs.pipeline.nat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SharedPorts;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.PortBlocks;
import io.quorumlb.ovs.pipeline.priority.AnsweringVipPriority;
import io.quorumlb.ovs.pipeline.priority.MemberPriority;
import io.quorumlb.ovs.pipeline.priority.UnDnatPriority;
import io.quorumlb.ovs.pipeline.sharedport.ReplyEntryFlows;
import io.quorumlb.ovs.pipeline.sharedport.ReplyListenerFlows;
import java.util.List;
import java.util.Optional;

/**
 * Tables 13 and 15: DNAT for requests and its reverse for replies. A request gets the member's address and a reply gets
 * the VIP. Ports are translated only for single-port listeners.
 */
final class NatMemberFlows {
    private final ServedListener listener;
    private final int poolId;
    private final ServedMember member;
    private final Port port;
    private final SharedPorts shared;
    private final ConntrackZones zones;
    private final FlowList flows;
    private final IpFamily family;

    private NatMemberFlows(
            ServedListener listener,
            int poolId,
            ServedMember member,
            Port port,
            SharedPorts shared,
            ConntrackZones zones,
            FlowList flows) {
        this.listener = listener;
        this.poolId = poolId;
        this.member = member;
        this.port = port;
        this.shared = shared;
        this.zones = zones;
        this.flows = flows;
        family = member.address().family();
    }

    /**
     * Returns a builder of the flows between a listener and a member of a pool that it reaches.
     *
     * @param poolId the member's pool
     * @param port the port of the member's segment
     * @param shared the listeners that share ports of the member
     * @throws IllegalArgumentException if VIP and member have different address families
     */
    static NatMemberFlows of(
            ServedListener listener,
            int poolId,
            ServedMember member,
            Port port,
            SharedPorts shared,
            ConntrackZones zones,
            FlowList flows) {
        if (listener.vip().family() != member.address().family()) {
            throw new IllegalArgumentException("listener %d at %s and member %d at %s have different address families"
                    .formatted(listener.id(), listener.vip(), member.id(), member.address()));
        }
        return new NatMemberFlows(listener, poolId, member, port, shared, zones, flows);
    }

    void addRequests() {
        Action toMember = Headers.setDestination(member.address());
        Optional<Protocol> transport = listener.traffic().transport();
        Match match = transport.map(known -> Headers.transport(family, known)).orElseGet(() -> Headers.ip(family));
        if (listener.singlePort().isPresent()) {
            addRequest(
                    match,
                    toMember,
                    new Action.SetField(Headers.destinationPort(transport()), listener.memberPort(member)));
        } else {
            addRequest(match, toMember);
        }
    }

    void addReplies() {
        Action fromVip = Headers.setSource(listener.vip());
        switch (listener.traffic()) {
            case Traffic.Ports(Protocol transport, PortRange(int first, int last), var _)
            when first == last ->
                addReply(
                        UnDnatPriority.SINGLE_PORT,
                        Headers.transport(family, transport)
                                .with(Headers.sourcePort(transport), listener.memberPort(member)),
                        fromVip,
                        new Action.SetField(Headers.sourcePort(transport), first));
            case Traffic.Ports(Protocol transport, PortRange(int first, int last), var _) -> {
                for (PortBlocks.Block block : PortBlocks.of(first, last)) {
                    addReply(
                            UnDnatPriority.PORT_RANGE,
                            Headers.transport(family, transport)
                                    .with(Headers.sourcePort(transport), block.port(), block.mask()),
                            fromVip);
                }
            }
            case Traffic.AllPorts(Protocol transport) ->
                addReply(UnDnatPriority.ALL_PORTS, Headers.transport(family, transport), fromVip);
            case Traffic.Everything() -> addReply(UnDnatPriority.ALL_PROTOCOLS, Headers.ip(family), fromVip);
        }
    }

    private void addRequest(Match match, Action... actions) {
        List<Action> all = List.of(actions);
        boolean stateless = shared.alone(listener);
        if (!stateless) {
            ReplyEntryFlows.add(listener, poolId, member.id(), match, all, shared.others(listener), flows);
        }
        flows.add(
                MemberPriority.MEMBER,
                match.with(Field.REG3, listener.id()).with(Field.REG2, member.id()),
                Cookie.of(Cookie.Kind.MEMBER, poolId, member.id()),
                new Instruction.ApplyActions(all),
                goTo(stateless ? PipelineTable.TTL : PipelineTable.ASKED_VIP));
    }

    private Protocol transport() {
        return listener.traffic().transport().orElseThrow();
    }

    private void addReply(Priority priority, Match match, Action... actions) {
        Match replies = Headers.from(match, member.address()).with(Field.IN_PORT, port.number());
        if (shared.alone(listener)) {
            addTranslation(priority, replies, actions);
        } else if (shared.rank(listener) == 0) {
            ReplyListenerFlows.addLookup(poolId, member.id(), priority, replies, zones, flows);
            addTranslation(AnsweringVipPriority.FIRST_LISTENER, replies, actions);
        } else {
            addTranslation(AnsweringVipPriority.LISTENER, replies.with(Field.REG3, listener.id()), actions);
        }
    }

    private void addTranslation(Priority priority, Match replies, Action... actions) {
        flows.add(
                priority,
                replies,
                Cookie.of(Cookie.Kind.UN_DNAT, poolId, member.id()),
                Instruction.ApplyActions.of(actions),
                goTo(PipelineTable.RETURN_EGRESS));
    }
}
