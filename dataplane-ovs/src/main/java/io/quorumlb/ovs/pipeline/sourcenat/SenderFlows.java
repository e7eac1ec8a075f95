package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows.COOKIE;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.SenderPriority;
import java.util.List;

/**
 * Table 51: keeps the MAC address and the port in a connection's label equal to those of its latest request. OpenFlow
 * cannot compare two fields, so each bit of the address has two flows.
 */
final class SenderFlows {
    private SenderFlows() {}

    static void add(SwitchIntent intent, FlowList flows) {
        Instruction same = goTo(PipelineTable.DRAIN);
        Instruction moved =
                Instruction.ApplyActions.of(PATH.on(SourceNatState.MOVED).set(), call(PipelineTable.SENDER));
        // Without CARRIED, table 57 reports the new label.
        List<Action> update = new ActionList(SourceNatState.saveSender())
                .then(SourceNatState.mark(0, CARRIED))
                .actions();
        for (IpFamily family : IpFamily.values()) {
            UnknownRequestFlows.relayed(intent, Headers.ip(family))
                    .forEach(relayed -> flows.add(
                            SenderPriority.RELAYED,
                            relayed,
                            COOKIE,
                            Instruction.ApplyActions.of(call(PipelineTable.RELAY_COUNT)),
                            same));
            ActionList relay = UnknownRequestFlows.relayUntranslated(intent, family);
            if (!relay.actions().isEmpty()) {
                Match data = SourceNatState.marked(TcpFlags.data(family), CLOSED, 0);
                flows.add(
                        SenderPriority.DATA_AFTER_END, SourceNatState.inState(data, 0, 0), COOKIE, relay.apply(), same);
            }
            flows.add(
                    SenderPriority.UPDATE,
                    PATH.on(SourceNatState.MOVED).in(Headers.ip(family)),
                    COOKIE,
                    Instruction.ApplyActions.of(
                            new Action.Conntrack(intent.zones().clientSide(), PipelineTable.DRAIN.id(), true, update)));
        }
        for (int position = 0; position < Field.ETH_SRC.bits(); position++) {
            long bit = 1L << position;
            for (long sent : List.of(0L, bit)) {
                flows.add(
                        SenderPriority.OTHER_ADDRESS,
                        Match.of()
                                .with(Field.ETH_SRC, sent, bit)
                                .with(new Match.Term(Field.CT_LABEL, ~sent, 0, bit, 0)),
                        COOKIE,
                        moved);
            }
        }
        for (Port port : SourceNatState.ports(intent)) {
            Match arrived = Match.of().with(Field.IN_PORT, port.number());
            flows.add(
                    SenderPriority.SAME_PORT,
                    arrived.with(Field.CT_LABEL, port.number(), Field.IN_PORT.fullMask()),
                    COOKIE,
                    same);
            flows.add(SenderPriority.OTHER_PORT, arrived, COOKIE, moved);
        }
        flows.add(SenderPriority.OTHER, Match.of(), COOKIE, same);
    }
}
