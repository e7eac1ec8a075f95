package io.quorumlb.ovs.pipeline.sharedport;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ADOPT;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPERATION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.sharedport.ReplyEntryFlows.LISTENER;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.HeaderStack;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.ReplyEntryPriority;
import io.quorumlb.ovs.pipeline.priority.WritePriority;
import io.quorumlb.ovs.pipeline.sharedport.Priorities.AdoptionPriority;
import io.quorumlb.ovs.pipeline.sharedport.Priorities.ReplyStorePriority;
import io.quorumlb.ovs.pipeline.tracking.ConnectionDecisionFlows;

/**
 * Table 104: decides whether an ACK without an entry, to a listener that shares a member port, gets one. Such an ACK may
 * be a stray packet, which must not take the reply entry of the client's connection to another listener.
 */
final class AdoptionFlows {
    private static final long COOKIE = Cookie.of(Cookie.Kind.SHARED_PORT, 0, 0);

    /** In {@link ConnectionState#OPERATION}: the last lookup was for the handshake entry, not for the reply entry. */
    private static final long HANDSHAKE = 1 << 23;

    private AdoptionFlows() {}

    /** Adds the flows that all shared ports have in common. */
    static void addShared(ConntrackZones zones, FlowList flows) {
        flows.add(AdoptionPriority.OTHER, Match.of(), COOKIE);
        for (IpFamily family : IpFamily.values()) {
            Match tcp = Headers.transport(family, Protocol.TCP);
            Match adopting = OPERATION.on(ADOPT).off(HANDSHAKE).in(tcp);
            Action check = new ActionList(HeaderStack.push(family, Protocol.TCP))
                    .then(call(PipelineTable.REPLY_ENTRY))
                    .cloned();
            add(WritePriority.SHARED_ADOPT, adopting, new ActionList(check), flows);
            // The listener shares the ports of other members only.
            add(ReplyEntryPriority.SHARED_ADOPT, adopting, adopt(family), flows);
            add(ReplyStorePriority.ADOPT, adopting, lookUp(zones.established()), flows);
            add(AdoptionPriority.NO_ENTRY, adopting.with(Field.CT_MARK, 0, LISTENER), adopt(family), flows);
            add(AdoptionPriority.CLOSED_ENTRY, adopting.with(Field.CT_MARK, CLOSED, CLOSED), adopt(family), flows);
            // The SYN may have passed another node. Reversed, the ACK does not lengthen the handshake entry's timeout.
            add(
                    AdoptionPriority.HANDSHAKE_LOOKUP,
                    adopting,
                    new ActionList(OPERATION.on(HANDSHAKE).set(), new Action.ConntrackClear())
                            .then(HeaderStack.reverse(family, Protocol.TCP))
                            .then(lookUp(zones.opening()).actions()),
                    flows);
        }
    }

    /**
     * Adds the flow that accepts a listener's own reply entry or handshake entry.
     *
     * @param requests matches the listener's packets to one member
     */
    static void add(ServedListener listener, Match requests, long cookie, FlowList flows) {
        if (!listener.matchesUdp()) {
            flows.add(
                    AdoptionPriority.OWN_ENTRY,
                    requests.with(Field.CT_MARK, listener.id(), LISTENER),
                    cookie,
                    adopt(listener.vip().family()).apply());
        }
    }

    private static ActionList lookUp(int zone) {
        return new ActionList(new Action.Conntrack(zone, PipelineTable.ADOPTION.id()));
    }

    private static ActionList adopt(IpFamily family) {
        return new ActionList(new Action.ConntrackClear())
                .then(HeaderStack.pop(family, Protocol.TCP))
                .then(ConnectionDecisionFlows.establish())
                .then(call(PipelineTable.WRITE));
    }

    private static void add(Priority priority, Match match, ActionList actions, FlowList flows) {
        flows.add(priority, match, COOKIE, actions.apply());
    }
}
