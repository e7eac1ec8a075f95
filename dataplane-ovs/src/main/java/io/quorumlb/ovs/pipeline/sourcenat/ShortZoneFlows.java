package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows.COOKIE;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.CHECK;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.MOVED;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.SHORT_LIVED;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.TO_SOURCE;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.inState;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.marked;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ClientReplyPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ConnectionPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.SenderPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.UpkeepPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ZonePriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The flows of {@link PortReuse#SHORT_TIMEOUT}, on the kernel datapath. Open vSwitch sets timeouts by zone, so these UDP
 * flows have a pair of zones of their own. Table 62 chooses the pair, and the other flows replace those that name a zone.
 */
public final class ShortZoneFlows {
    /** The timeout of both zones. A stub resolver repeats its query after the same time. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final SwitchIntent intent;
    private final FlowList flows;

    private ShortZoneFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
    }

    /** Returns the actions that look up a request or an ICMP error to a VIP, and continue in table 50. */
    static List<Action> lookUp() {
        return List.of(call(PipelineTable.PORT_REUSE), call(PipelineTable.ZONE));
    }

    /** Returns the actions that reverse both translations of a packet to a source address, and continue in table 63. */
    static ActionList lookUpReply() {
        return new ActionList(PATH.on(TO_SOURCE).set()).then(lookUp());
    }

    /** Returns true if a request may have entries in the short zones. */
    public static boolean mayHold(Tuple request) {
        return request.protocol() == Tuple.UDP && SourceNatState.isSingleExchange(request.destinationPort());
    }

    static void add(SwitchIntent intent, FlowList flows) {
        var zones = new ShortZoneFlows(intent, flows);
        for (IpFamily family : IpFamily.values()) {
            ZonePair.all(intent).forEach(pair -> zones.addLookups(family, pair));
            zones.addMisses(family);
            zones.addKnownRequests(family);
        }
    }

    private void addLookups(IpFamily family, ZonePair pair) {
        Action.Conntrack request = new Action.Conntrack(pair.clientSide(), PipelineTable.CONNECTION.id());
        RegisterFlags toVip = pair.select(PATH.off(TO_SOURCE));
        add(ZonePriority.LOOKUP, toVip.in(Headers.transport(family, Protocol.UDP)), request.with(Nat.EXISTING));
        add(ZonePriority.LOOKUP, toVip.in(Headers.icmp(family)), request);
        add(
                ZonePriority.LOOKUP,
                pair.select(PATH.on(TO_SOURCE)).in(Headers.ip(family)),
                new Action.Conntrack(pair.memberSide(), Action.Conntrack.NO_RECIRCULATION).with(Nat.EXISTING),
                new Action.Conntrack(pair.clientSide(), PipelineTable.CLIENT_REPLY.id()).with(Nat.EXISTING));
    }

    /** A reply or an error names no listener, so it tries the ordinary zones next. */
    private void addMisses(IpFamily family) {
        Action[] again = {PATH.off(SHORT_LIVED).set(), call(PipelineTable.ZONE)};
        add(ClientReplyPriority.NOT_SHORT_LIVED, unknown(Headers.ip(family)), again);
        add(ConnectionPriority.NOT_SHORT_LIVED, unknown(Headers.icmp(family)), again);
    }

    private static Match unknown(Match packets) {
        return PATH.on(SHORT_LIVED).in(packets).with(Field.CT_MARK, 0, KNOWN);
    }

    /** These correspond to the flows of {@link KnownRequestFlows} and {@link SenderFlows}, but report nothing. */
    private void addKnownRequests(IpFamily family) {
        int zone = intent.zones().shortClientSide();
        RegisterFlags flags = PATH.on(SHORT_LIVED);
        Match udp = Headers.transport(family, Protocol.UDP);
        flows.add(
                ConnectionPriority.SHORT_LIVED_ICMP,
                flags.in(inState(marked(Headers.icmp(family), 0, 0), 0, 0)),
                COOKIE,
                Instruction.ApplyActions.of(
                        ConntrackMark.loadMember(),
                        PATH.on(CHECK).set(),
                        SourceNatState.commit(zone).with(Nat.EXISTING)),
                goTo(PipelineTable.KNOWN_MEMBER));
        add(
                ConnectionPriority.SHORT_LIVED_UNTRANSLATED,
                Stage.NONE
                        .flags()
                        .on(SHORT_LIVED)
                        .in(inState(marked(udp, 0, 0), 0, ConntrackState.DESTINATION_TRANSLATED)),
                Stage.RETRANSLATED.set(),
                new Action.Conntrack(zone, PipelineTable.CONNECTION.id(), true, List.of())
                        .with(new Nat(Nat.Side.DESTINATION, Optional.empty(), 0, 0)));
        add(
                SenderPriority.SHORT_LIVED_UPDATE,
                flags.on(MOVED).in(udp),
                new Action.Conntrack(zone, PipelineTable.DRAIN.id(), true, SourceNatState.saveSender()));
        flows.add(UpkeepPriority.SHORT_LIVED, flags.in(udp), COOKIE, goTo(PipelineTable.SOURCE));
    }

    private void add(Priority priority, Match match, Action... actions) {
        flows.add(priority, match, COOKIE, Instruction.ApplyActions.of(actions));
    }
}
