package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.DrainPriority;
import io.quorumlb.ovs.pipeline.priority.MemberPriority;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.CopyDestinationPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.KnownMemberPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.StoredMemberPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.TranslatedPriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.ArrayList;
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
        leaving.removeAll(lost(Protocol.TCP));
    }

    private SortedSet<Integer> lost(Protocol transport) {
        return transport == Protocol.TCP
                ? pool.tracking().lostTcp()
                : pool.tracking().lostUdp();
    }

    /**
     * Adds the flows between the listeners and the members.
     *
     * @throws IllegalArgumentException if a listener matches all protocols, or its address family is not a member's
     */
    void add(List<ServedListener> listeners) {
        for (ServedMember member : pool.members()) {
            SegmentPort segment = intent.segments().get(member.segment());
            if (segment != null) {
                Action toSegment =
                        new Action.SetField(Registers.OUT_PORT, segment.port().number());
                listeners.forEach(listener -> add(listener, member, toSegment));
                add(member, toSegment);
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
        Nat toMember = Nat.destination(member.address(), port);
        var prepare = new ActionList(toSegment, SourceNatRecordFlows.label(pool.id(), listener.id()));
        addFirstPacket(requests, member, prepare, toMember);
        addRewrite(requests, transport, member, port);
        // A listener that fails open sends new connections to members that are down, and must keep them.
        if (!lost(transport).contains(member.id()) || failsOpen(listener)) {
            // Linux translates an unanswered connection only if the action names the side.
            Action mark =
                    new Action.SetField(Field.CT_MARK, SourceNatState.KNOWN | member.id(), SourceNatState.KNOWN_MEMBER);
            flows.add(
                    KnownMemberPriority.MEMBER,
                    requests,
                    cookie(Cookie.Kind.MEMBER, member),
                    prepare.then(SourceNatState.commit(zone, mark).with(toMember))
                            .apply(),
                    goTo(PipelineTable.SOURCE));
            addCopies(listener, member);
            if (listener.handover().isPresent() && !leaving.contains(member.id())) {
                addFormerPoolCounter(listener, member);
            }
        }
        SourceNatReplyFlows.add(listener, transport, pool.id(), member, flows);
    }

    /** Accepts the member's entries in the connection table. */
    private void addCopies(ServedListener listener, ServedMember member) {
        flows.add(
                StoredMemberPriority.MEMBER,
                Match.of()
                        .with(Field.REG3, listener.id())
                        .with(Field.CT_MARK, member.id(), ConntrackMark.MEMBER)
                        .with(Field.CT_LABEL, listener.id(), (1L << ConnectionEntry.POOL_OFFSET) - 1),
                cookie(Cookie.Kind.MEMBER, member),
                new ActionList(ConnectionState.loadEntry())
                        .then(Registers.PATH.on(SourceNatState.COPIED).set(), call(PipelineTable.UPKEEP))
                        .apply());
    }

    private void addRewrite(Match requests, Protocol transport, ServedMember member, int port) {
        flows.add(
                CopyDestinationPriority.MEMBER,
                requests,
                cookie(Cookie.Kind.SOURCE_NAT, member),
                new ActionList(Headers.setDestination(member.address()))
                        .then(
                                port == 0
                                        ? List.of()
                                        : List.of(new Action.SetField(Headers.destinationPort(transport), port)))
                        .then(
                                new Action.Move(
                                        ConnectionState.LABEL,
                                        ConnectionEntry.SOURCE_PORT_OFFSET,
                                        Headers.sourcePort(transport),
                                        0,
                                        Short.SIZE),
                                SourceNatCopyFlows.loadSource())
                        .apply(),
                goTo(PipelineTable.COPY_SOURCE));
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

    private boolean failsOpen(ServedListener listener) {
        return listener.poolId() == pool.id()
                && pool.status() == PoolStatus.EMPTY
                && listener.whenEmpty() instanceof EmptyPolicy.FailOpen;
    }

    /** Linux drops a packet that it cannot commit. The userspace datapath does not, so it recirculates for a check. */
    private void addFirstPacket(Match requests, ServedMember member, ActionList prepare, Nat toMember) {
        List<Action> record = new ArrayList<>();
        record.add(new Action.SetField(Field.CT_MARK, SourceNatState.KNOWN | member.id()));
        record.addAll(SourceNatState.saveClient());
        boolean checked = intent.datapath() == DatapathType.NETDEV;
        int next = checked ? PipelineTable.SOURCE.id() : Action.Conntrack.NO_RECIRCULATION;
        Instruction commit = prepare.then(
                        SourceNatState.slotToBucket(severalSources),
                        new Action.Conntrack(zone, next, true, record).with(toMember))
                .apply();
        flows.add(new Flow(
                MemberPriority.MEMBER.key(requests),
                cookie(Cookie.Kind.MEMBER, member),
                checked ? List.of(commit) : List.of(commit, goTo(PipelineTable.SOURCE))));
    }

    /** Adds the flows that do not depend on a listener. */
    private void add(ServedMember member, Action toSegment) {
        IpFamily family = member.address().family();
        // Linux translates an ICMP error from the client's side only with a commit.
        flows.add(
                KnownMemberPriority.MEMBER,
                Headers.icmp(family).with(Field.REG2, member.id()),
                cookie(Cookie.Kind.SOURCE_NAT, member),
                Instruction.ApplyActions.of(
                        toSegment, SourceNatState.commit(zone).with(Nat.EXISTING)),
                goTo(PipelineTable.SOURCE));
        flows.add(
                TranslatedPriority.NO_PORT,
                Match.of().with(Field.REG2, member.id()),
                cookie(Cookie.Kind.NO_SOURCE_PORT, member));
        if (leaving.contains(member.id())) {
            addDrainCounters(member);
        }
    }

    /**
     * Counts a leaving member's TCP connections once when they are active, and once when the client ends them. The
     * first count follows a recirculation: the switch credits a datapath flow's last packets to the flows that would
     * match them now, which would turn the packets just before the drain into connections.
     */
    private void addDrainCounters(ServedMember member) {
        Match ofMember = Match.of().with(Field.REG2, member.id());
        Instruction next = goTo(PipelineTable.KNOWN_MEMBER);
        long counter = cookie(Cookie.Kind.HANDOVER, member);
        IpFamily family = member.address().family();
        for (Match ending : TcpFlags.finOrRst(family)) {
            Match counted = SourceNatState.marked(ending, ConnectionState.COUNTED, ConnectionState.CLOSED);
            flows.add(DrainPriority.ENDED, counted.with(Field.REG2, member.id()), counter, next);
        }
        flows.add(DrainPriority.SEEN, Stage.FIRST_IN_DRAIN.of(ofMember), counter, next);
        flows.add(
                DrainPriority.MARK_COUNTED,
                SourceNatState.marked(
                                TcpFlags.plainAck(family),
                                ConnectionState.ESTABLISHED,
                                ConnectionState.COUNTED | ConnectionState.CLOSED)
                        .with(Field.REG2, member.id()),
                Cookie.of(Cookie.Kind.HANDOVER, pool.id(), 0),
                Instruction.ApplyActions.of(
                        Stage.FIRST_IN_DRAIN.set(),
                        new Action.Conntrack(
                                Action.Conntrack.ZONE_IN_REGISTER,
                                PipelineTable.DRAIN.id(),
                                true,
                                List.of(new Action.SetField(
                                        Field.CT_MARK, ConnectionState.COUNTED, ConnectionState.COUNTED)))));
        // This traffic keeps the handover open, and with it the flows of a deleted member.
        flows.add(DrainPriority.OLDER, ofMember, Cookie.of(Cookie.Kind.HANDOVER, pool.id(), 0), next);
    }

    private long cookie(Cookie.Kind kind, ServedMember member) {
        return Cookie.of(kind, pool.id(), member.id());
    }
}
