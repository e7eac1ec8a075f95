package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.ingress.ResponderFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.EchoPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ClientErrorPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.MemberReplyPriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.List;

/**
 * Passes the ICMP errors of source NAT connections without NAT entries to the controller, together with their entries.
 * No flow can rewrite the quoted packet, or read the client port in it that selects the connection table's zone.
 */
public final class SourceNatErrorFlows {
    private SourceNatErrorFlows() {}

    /** Returns the actions that bring an error from a client's side back to the controller with its entry. */
    public static List<Action> findMember(SwitchIntent intent, int clientPort) {
        return lookUp(intent, clientPort, PipelineTable.CLIENT_ERROR);
    }

    /** Returns the actions that send a translated error from a member's side to the client. */
    public static List<Action> toClient(SwitchIntent intent, IpAddress vip, int clientPort) {
        return new ActionList(SourceNatReplyFlows.copied(intent, vip))
                .then(lookUp(intent, clientPort, PipelineTable.COPY_REPLY))
                .actions();
    }

    /** Returns true if a packet-in comes with a reply entry, and not with an entry of the connection table. */
    public static boolean isFromMember(long cookie) {
        return Cookie.object(cookie) == PipelineTable.MEMBER_REPLY.id();
    }

    private static List<Action> lookUp(SwitchIntent intent, int clientPort, PipelineTable next) {
        List<Integer> zones = intent.zones().table(intent.datapath());
        return List.of(
                ConnectionState.selectZone(zones.get(ConnectionEntry.part(clientPort, zones.size()))),
                ConnectionState.lookUp(next));
    }

    static void add(SwitchIntent intent, List<ServedListener> listeners, FlowList flows) {
        for (ServedListener listener : listeners) {
            for (Match error : ResponderFlows.errors(listener.vip().family())) {
                flows.add(
                        EchoPriority.SOURCE_NAT_ERROR,
                        Stage.NONE.of(Headers.to(error, listener.vip())),
                        SourceNatFlows.COOKIE,
                        Instruction.ApplyActions.of(
                                new Action.Conntrack(intent.zones().clientSide(), PipelineTable.CONNECTION.id()),
                                Stage.LOOKED_UP.set(),
                                call(PipelineTable.ECHO)));
            }
        }
        for (IpFamily family : IpFamily.values()) {
            Match related = ConntrackState.valid(Headers.icmp(family), ConntrackState.RELATED);
            toController(MemberReplyPriority.COPIED_ERROR, related, flows);
            toController(
                    ClientErrorPriority.COPIED,
                    related.with(
                            Field.CT_MARK,
                            ConnectionState.ESTABLISHED,
                            ConnectionState.ESTABLISHED | ConnectionEntry.NATIVE),
                    flows);
        }
        flows.add(ClientErrorPriority.OTHER, Match.of(), SourceNatFlows.COOKIE);
    }

    private static void toController(Priority priority, Match errors, FlowList flows) {
        flows.add(
                priority,
                errors,
                Cookie.of(Cookie.Kind.COPY_ERROR, 0, priority.table().id()),
                new Instruction.ApplyActions(ResponderFlows.errorToController()));
    }
}
