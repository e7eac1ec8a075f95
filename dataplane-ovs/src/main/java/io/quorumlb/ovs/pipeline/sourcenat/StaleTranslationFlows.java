package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.match.ConntrackState.NEW;
import static io.quorumlb.ovs.pipeline.match.ConntrackState.SOURCE_TRANSLATED;
import static io.quorumlb.ovs.pipeline.match.ConntrackState.TRACKED;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.REUSED;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.MemberReplyPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.TranslatedPriority;
import java.util.List;

/**
 * Tables 60 and 62 on the userspace datapath: delete the NAT entries of an earlier connection from the same client port.
 * Entries that have seen only a part of its end would give the new connection their short timeout. Linux resynchronizes
 * such entries by itself.
 *
 * <p>The SYN may be a duplicate, so only the member's SYN-ACK proves that the earlier connection is over. That packet is
 * dropped, and the client's retransmitted SYN creates new entries.
 */
final class StaleTranslationFlows {
    private StaleTranslationFlows() {}

    static void add(ConntrackZones zones, IpFamily family, FlowList flows) {
        Match translated = ConntrackState.valid(TcpFlags.syn(family), SOURCE_TRANSLATED);
        // Either entry can outlive the other.
        Match oldClientSide =
                PATH.on(SourceNatState.REUSING).off(SourceNatState.OPENING).in(translated);
        Match oldMemberSide = PATH.on(SourceNatState.OPENING)
                .in(TcpFlags.syn(family))
                .with(Field.CT_STATE, TRACKED | SOURCE_TRANSLATED, TRACKED | SOURCE_TRANSLATED | NEW);
        var markAndForward =
                new ActionList(SourceNatState.changeMark(zones.memberSide(), REUSED, REUSED), call(PipelineTable.TTL));
        for (Match syn : List.of(oldClientSide, oldMemberSide)) {
            flows.add(TranslatedPriority.STALE_ENTRY, syn, SourceNatFlows.COOKIE, markAndForward.apply());
        }
        Action untranslate =
                new Action.Conntrack(zones.clientSide(), Action.Conntrack.NO_RECIRCULATION).with(Nat.EXISTING);
        flows.add(
                MemberReplyPriority.STALE_SYN_ACK,
                ConntrackState.valid(TcpFlags.synAck(family), ConntrackState.REPLY)
                        .with(Field.CT_MARK, KNOWN | REUSED, KNOWN | REUSED),
                SourceNatFlows.COOKIE,
                new ActionList(
                                new Action.Clone(List.of(delete(zones.memberSide()))),
                                new Action.Clone(List.of(untranslate, delete(zones.clientSide()))))
                        .apply());
    }

    /**
     * A forced commit deletes an entry of the opposite direction, and a SYN-ACK cannot create one. Open vSwitch 3.1
     * recognizes that direction only in a packet that the same zone has just translated.
     */
    private static Action delete(int zone) {
        return new Action.Conntrack(zone, Action.Conntrack.NO_RECIRCULATION, true, true, List.of());
    }
}
