package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.DrainPriority;
import io.quorumlb.ovs.pipeline.priority.MemberPriority;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.KnownMemberPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.TranslatedPriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** The flows that a {@code source_nat} pool needs for each member: to open, keep and count its connections. */
final class SourceNatMemberFlows {
    private final SwitchIntent intent;
    private final ServedPool pool;
    private final boolean severalSources;
    private final FlowList flows;
    private final int zone;

    /** The members that keep their connections and get no new ones. */
    private final SortedSet<Integer> leaving = new TreeSet<>();

    SourceNatMemberFlows(SwitchIntent intent, ServedPool pool, boolean severalSources, FlowList flows) {
        this.intent = intent;
        this.pool = pool;
        this.severalSources = severalSources;
        this.flows = flows;
        zone = intent.zones().clientSide();
        pool.members().forEach(member -> leaving.add(member.id()));
        for (int slot = 0; slot < pool.table().slots(); slot++) {
            leaving.remove(pool.table().owner(slot));
        }
        leaving.removeAll(pool.tracking().lostTcp());
    }

    /**
     * Adds the flows between the listeners and the members.
     *
     * @throws IllegalArgumentException if a listener matches all protocols, or its address family is not a member's
     */
    void add(List<ServedListener> listeners) {
        boolean retries = listeners.stream().anyMatch(listener -> RetryFlows.retries(listener, pool));
        for (ServedMember member : pool.members()) {
            SegmentPort segment = intent.segments().get(member.segment());
            if (segment != null) {
                Action toSegment =
                        new Action.SetField(Registers.OUT_PORT, segment.port().number());
                listeners.forEach(listener -> add(listener, member, toSegment));
                add(member, toSegment);
                if (retries) {
                    RetryFlows.add(pool, member, flows);
                }
            }
        }
    }

    private void add(ServedListener listener, ServedMember member, Action toSegment) {
        IpFamily family = member.address().family();
        if (listener.vip().family() != family) {
            throw new IllegalArgumentException("listener %d at %s and member %d at %s have different address families"
                    .formatted(listener.id(), listener.vip(), member.id(), member.address()));
        }
        Protocol transport = listener.traffic()
                .transport()
                .orElseThrow(() -> new IllegalArgumentException(
                        "listener %d matches all protocols, but source NAT needs TCP or UDP".formatted(listener.id())));
        Match requests = Headers.transport(family, transport)
                .with(Field.REG2, member.id())
                .with(Field.REG3, listener.id());
        int port = listener.memberPort(member);
        addFirstPacket(listener, requests, member, toSegment);
        if (SourceNatFlows.keepsConnections(listener, pool, member)) {
            // A UDP flow follows a change of the member's port. A TCP connection can only stay where it is.
            Match translated = Headers.to(requests, member.address());
            flows.add(
                    KnownMemberPriority.MEMBER,
                    transport == Protocol.UDP && port != 0 ? translated.with(Field.UDP_DST, port) : translated,
                    cookie(Cookie.Kind.MEMBER, member),
                    Instruction.ApplyActions.of(toSegment),
                    goTo(PipelineTable.UPKEEP));
            // A failed member has lost its UDP flows. Its handshakes must not wait for the host timeout either.
            if (transport == Protocol.TCP
                    && pool.tracking().lostUdp().contains(member.id())
                    && !SourceNatFlows.failsOpen(listener, pool)) {
                flows.add(
                        KnownMemberPriority.UNANSWERED_SYN,
                        SourceNatState.inState(TcpFlags.syn(family), ConntrackState.NEW, 0)
                                .with(Field.REG2, member.id())
                                .with(Field.REG3, listener.id()),
                        cookie(Cookie.Kind.RELEASE, member),
                        KnownRequestFlows.reopen());
            }
            if (listener.handover().isPresent() && !leaving.contains(member.id())) {
                addFormerPoolCounter(listener, member);
            }
        }
        SourceNatReplyFlows.add(listener, transport, pool.id(), member, flows);
    }

    /** Packets for a pool that no longer serves the listener keep the listener's handover open. */
    private void addFormerPoolCounter(ServedListener listener, ServedMember member) {
        long cookie = Cookie.of(Cookie.Kind.HANDOVER, pool.id(), 0);
        Instruction next = goTo(PipelineTable.KNOWN_MEMBER);
        UnaryOperator<Match> ofMember =
                packets -> packets.with(Field.REG2, member.id()).with(Field.REG3, listener.id());
        flows.add(DrainPriority.CURRENT_POOL, ofMember.apply(SlotSets.ofPool(pool.id())), cookie, next);
        flows.add(DrainPriority.OLDER, ofMember.apply(Match.of()), cookie, next);
    }

    /** Linux drops a packet that it cannot commit. The userspace datapath does not, so it recirculates for a check. */
    private void addFirstPacket(ServedListener listener, Match requests, ServedMember member, Action toSegment) {
        int mark = ClientSideLayout.KNOWN | ClientSideLayout.REPORTING | member.id();
        List<Action> record = new ActionList(new Action.SetField(Field.CT_MARK, Integer.toUnsignedLong(mark)))
                .then(SourceNatState.saveSender())
                .then(SourceNatState.saveBucket())
                .actions();
        Nat toMember = Nat.destination(member.address(), listener.memberPort(member));
        var actions = new ActionList(toSegment, SourceNatState.slotToBucket(severalSources));
        long cookie = cookie(Cookie.Kind.MEMBER, member);
        if (intent.datapath() == DatapathType.NETDEV) {
            if (!listener.matchesUdp()) {
                record = new ActionList(record)
                        .then(SourceNatState.setUnanswered(true))
                        .actions();
            }
            actions = actions.then(
                    Registers.PATH.on(SourceNatState.CHECK).set(),
                    new Action.Conntrack(zone, PipelineTable.UPKEEP.id(), true, record).with(toMember));
            flows.add(MemberPriority.MEMBER, requests, cookie, actions.apply());
            return;
        }
        Instruction next = goTo(PipelineTable.SOURCE);
        if (SourceNatState.isSingleExchange(listener)) {
            // These keep no low port: all NTP clients may use port 123, and 511 ports would not last.
            for (ZonePair pair : ZonePair.all(intent)) {
                Action commit = new Action.Conntrack(pair.clientSide(), Action.Conntrack.NO_RECIRCULATION, true, record)
                        .with(toMember);
                Match selected = pair.select(Registers.PATH).in(requests);
                flows.add(
                        MemberPriority.MEMBER,
                        selected,
                        cookie,
                        actions.then(commit).apply(),
                        next);
            }
            return;
        }
        actions = actions.then(
                new Action.Conntrack(zone, Action.Conntrack.NO_RECIRCULATION, true, record).with(toMember),
                // Only the change of an existing entry raises the event.
                listener.matchesUdp()
                        ? SourceNatState.report(intent, ClientSideLayout.CARRIED, 0)
                        : call(PipelineTable.PORT_REUSE),
                // Table 61 may still have a flow from a time when the listener had UDP.
                Registers.PATH
                        .on(SourceNatState.KEEP_LOW_PORT)
                        .off(SourceNatState.SHORT_LIVED)
                        .set());
        flows.add(MemberPriority.MEMBER, requests, cookie, actions.apply(), next);
    }

    /** Adds the flows that do not depend on a listener. */
    private void add(ServedMember member, Action toSegment) {
        boolean fenced = pool.singlePrimary() && pool.tracking().lostTcp().contains(member.id());
        if (!fenced) {
            IpFamily family = member.address().family();
            // Linux translates an ICMP error from the client's side only with a commit.
            flows.add(
                    KnownMemberPriority.MEMBER,
                    Headers.icmp(family).with(Field.REG2, member.id()),
                    cookie(Cookie.Kind.SOURCE_NAT, member),
                    Instruction.ApplyActions.of(
                            toSegment, SourceNatState.commit(zone).with(Nat.EXISTING)),
                    goTo(PipelineTable.SOURCE));
        }
        flows.add(
                TranslatedPriority.NO_PORT,
                Match.of().with(Field.REG2, member.id()),
                cookie(Cookie.Kind.NO_SOURCE_PORT, member));
        if (leaving.contains(member.id())) {
            addDrainCounters(member);
        }
    }

    /**
     * Counts a leaving member's copied TCP connections once when they are active, and once when the client ends them. The
     * first count follows a recirculation: the switch credits a datapath flow's last packets to the flows that would
     * match them now, which would turn the packets just before the drain into connections.
     */
    private void addDrainCounters(ServedMember member) {
        Match ofMember = Match.of().with(Field.REG2, member.id());
        Instruction next = goTo(PipelineTable.KNOWN_MEMBER);
        long counter = cookie(Cookie.Kind.HANDOVER, member);
        IpFamily family = member.address().family();
        for (Match ending : TcpFlags.finOrRst(family)) {
            Match counted = SourceNatState.marked(ending, ClientSideLayout.COUNTED, ClientSideLayout.CLIENT_FIN);
            flows.add(DrainPriority.ENDED, counted.with(Field.REG2, member.id()), counter, next);
        }
        flows.add(DrainPriority.SEEN, Stage.FIRST_IN_DRAIN.of(ofMember), counter, next);
        flows.add(
                DrainPriority.MARK_COUNTED,
                SourceNatState.marked(
                                TcpFlags.plainAck(family),
                                ClientSideLayout.COPIED,
                                ClientSideLayout.COUNTED | ClientSideLayout.CLIENT_FIN)
                        .with(Field.REG2, member.id()),
                Cookie.of(Cookie.Kind.HANDOVER, pool.id(), 0),
                Instruction.ApplyActions.of(
                        Stage.FIRST_IN_DRAIN.set(),
                        new Action.Conntrack(
                                zone,
                                PipelineTable.DRAIN.id(),
                                true,
                                List.of(SourceNatState.mark(ClientSideLayout.COUNTED, 0)))));
        // This traffic keeps the handover open, and with it the flows of a deleted member.
        flows.add(DrainPriority.OLDER, ofMember, Cookie.of(Cookie.Kind.HANDOVER, pool.id(), 0), next);
    }

    private long cookie(Cookie.Kind kind, ServedMember member) {
        return Cookie.of(kind, pool.id(), member.id());
    }
}
