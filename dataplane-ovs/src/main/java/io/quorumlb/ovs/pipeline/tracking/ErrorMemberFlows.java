package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.pipeline.match.ConntrackState.RELATED;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.ingress.ResponderFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.tracking.Priorities.ErrorMemberPriority;
import java.util.List;

/**
 * Table 100: finds the member of an ICMP error's connection in the connection table. Conntrack relates an error to the
 * entry of the quoted packet, and leaves that entry as it is. Only the controller can read the quoted client port, which
 * selects the zone.
 */
public final class ErrorMemberFlows {
    /** The register that holds the entry's member in the packet-in. */
    public static final Field MEMBER = ConnectionState.MEMBER;

    private ErrorMemberFlows() {}

    /** Returns the packet-out actions that bring an error back to the controller if its connection has an entry. */
    public static List<Action> lookUp(SwitchIntent intent, int clientPort) {
        List<Integer> zones = intent.zones().table(intent.datapath());
        return List.of(new Action.Conntrack(
                zones.get(ConnectionEntry.part(clientPort, zones.size())), PipelineTable.ERROR_MEMBER.id()));
    }

    static void addShared(FlowList flows) {
        long cookie = Cookie.of(Cookie.Kind.ERROR_MEMBER, 0, 0);
        // Needs no meter, because the error was metered when it first went to the controller.
        flows.add(
                ErrorMemberPriority.RELATED,
                Match.of().with(Field.CT_STATE, RELATED, RELATED),
                cookie,
                Instruction.ApplyActions.of(
                        new Action.Move(Field.CT_MARK, 0, MEMBER, 0, ConnectionEntry.MEMBER_BITS),
                        new Action.Controller(ResponderFlows.ERROR_BYTES)));
        flows.add(ErrorMemberPriority.OTHER, Match.of(), cookie);
    }
}
