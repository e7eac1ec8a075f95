package io.quorumlb.ovs.pipeline;

import static io.quorumlb.ovs.pipeline.Pipeline.goTo;

import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.pipeline.SourceNatState.Stage;
import io.quorumlb.ovs.pipeline.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.SwitchIntent.SegmentPort;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The flows that a {@code source_nat} pool needs for each member: to open, keep and count its connections. */
final class SourceNatMemberFlows {
    private static final int MEMBER = 100;
    private static final long DRAIN_FLAGS = DrainCounterFlows.COUNTED | DrainCounterFlows.OVER;

    private final SwitchIntent intent;
    private final ServedPool pool;
    private final boolean severalSources;
    private final FlowList flows;
    private final int zone;
    private final SortedSet<Integer> lost;

    /** The members that keep their connections and get no new ones. */
    private final SortedSet<Integer> leaving = new TreeSet<>();

    SourceNatMemberFlows(SwitchIntent intent, ServedPool pool, boolean severalSources, FlowList flows) {
        this.intent = intent;
        this.pool = pool;
        this.severalSources = severalSources;
        this.flows = flows;
        zone = intent.zones().clientSide();
        lost = pool.handover().map(Handover::lost).orElseGet(TreeSet::new);
        pool.members().forEach(member -> leaving.add(member.id()));
        for (int slot = 0; slot < pool.table().slots(); slot++) {
            leaving.remove(pool.table().owner(slot));
        }
        leaving.removeAll(lost);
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
                Action toSegment = new Action.SetField(
                        SourceNatState.OUT_PORT, segment.port().number());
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
        Nat toMember = Nat.destination(member.address(), memberPort(listener, member));
        addFirstPacket(requests, member, toSegment, toMember);
        // A listener that fails open sends new connections to members that are down, and must keep them.
        if (!lost.contains(member.id()) || failsOpen(listener)) {
            // Linux translates an unanswered connection only if the action names the side. A member that is no longer
            // leaving clears the drain flags.
            Action mark = new Action.SetField(
                    Field.CT_MARK,
                    SourceNatState.KNOWN | member.id(),
                    SourceNatState.KNOWN_MEMBER | (leaving.contains(member.id()) ? 0 : DRAIN_FLAGS));
            flows.add(
                    PipelineTable.KNOWN_MEMBER,
                    MEMBER,
                    requests,
                    cookie(Cookie.Kind.MEMBER, member),
                    Instruction.ApplyActions.of(
                            toSegment, SourceNatState.commit(zone, mark).with(toMember)),
                    goTo(PipelineTable.SOURCE));
        }
        SourceNatReplyFlows.add(listener, transport, pool.id(), member, flows);
    }

    private boolean failsOpen(ServedListener listener) {
        return listener.poolId() == pool.id()
                && pool.status() == PoolStatus.EMPTY
                && listener.whenEmpty() instanceof EmptyPolicy.FailOpen;
    }

    /** Returns the member's port, or 0 if the listener keeps the client's destination port. */
    private static int memberPort(ServedListener listener, ServedMember member) {
        return listener.traffic() instanceof Traffic.Ports(var _, PortRange(int first, int last), var memberPort)
                        && first == last
                ? memberPort.orElse(member.port())
                : 0;
    }

    /** Linux drops a packet that it cannot commit. The userspace datapath does not, so it recirculates for a check. */
    private void addFirstPacket(Match requests, ServedMember member, Action toSegment, Nat toMember) {
        List<Action> record = new ArrayList<>();
        record.add(new Action.SetField(Field.CT_MARK, SourceNatState.KNOWN | member.id()));
        record.addAll(SourceNatState.saveClient());
        boolean checked = intent.datapath() == DatapathType.NETDEV;
        int next = checked ? PipelineTable.SOURCE.id() : Action.Conntrack.NO_RECIRCULATION;
        Instruction commit = Instruction.ApplyActions.of(
                toSegment,
                SourceNatState.slotToBucket(severalSources),
                new Action.Conntrack(zone, next, true, record).with(toMember));
        flows.add(new Flow(
                new FlowKey(PipelineTable.MEMBER.id(), MEMBER, requests),
                cookie(Cookie.Kind.MEMBER, member),
                checked ? List.of(commit) : List.of(commit, goTo(PipelineTable.SOURCE))));
    }

    /** Adds the flows that do not depend on a listener. */
    private void add(ServedMember member, Action toSegment) {
        IpFamily family = member.address().family();
        // Linux translates an ICMP error from the client's side only with a commit.
        flows.add(
                PipelineTable.KNOWN_MEMBER,
                MEMBER,
                Headers.icmp(family).with(Field.REG2, member.id()),
                cookie(Cookie.Kind.SOURCE_NAT, member),
                Instruction.ApplyActions.of(
                        toSegment, SourceNatState.commit(zone).with(Nat.EXISTING)),
                goTo(PipelineTable.SOURCE));
        flows.add(
                PipelineTable.TRANSLATED,
                MEMBER,
                Match.of().with(Field.REG2, member.id()),
                cookie(Cookie.Kind.NO_SOURCE_PORT, member));
        if (leaving.contains(member.id())) {
            addDrainCounters(member);
        }
    }

    /**
     * Counts a leaving member's TCP connections once when they are active, and once when the client ends them. The
     * counting flows follow a recirculation: the switch credits a datapath flow's last packets to the flows that would
     * match them now, which would turn the packets just before the drain into connections.
     */
    private void addDrainCounters(ServedMember member) {
        Match ofMember = Match.of().with(Field.REG2, member.id());
        Instruction next = goTo(PipelineTable.KNOWN_MEMBER);
        long counter = cookie(Cookie.Kind.HANDOVER, member);
        flows.add(PipelineTable.DRAIN, DrainCounterFlows.ENDED, Stage.ENDED.of(ofMember), counter, next);
        flows.add(PipelineTable.DRAIN, DrainCounterFlows.HEARD, Stage.HEARD.of(ofMember), counter, next);
        Match tcp = SourceNatState.valid(Headers.transport(member.address().family(), Protocol.TCP), 0)
                .with(Field.REG2, member.id());
        Match open = tcp.with(Field.TCP_FLAGS, 0, HandoverOfTcp.FIN | DrainCounterFlows.RST);
        changeFlags(open, 0, DrainCounterFlows.COUNTED, Stage.HEARD);
        for (int flag : new int[] {HandoverOfTcp.FIN, DrainCounterFlows.RST}) {
            Match ending = tcp.with(Field.TCP_FLAGS, flag, flag);
            changeFlags(ending, DrainCounterFlows.COUNTED, DrainCounterFlows.OVER, Stage.ENDED);
            changeFlags(ending, 0, DrainCounterFlows.OVER, Stage.NONE);
        }
        // This traffic keeps the handover open, and with it the flows of a deleted member.
        flows.add(
                PipelineTable.DRAIN,
                ConntrackFlows.OLDER,
                ofMember,
                Cookie.of(Cookie.Kind.HANDOVER, pool.id(), 0),
                next);
    }

    private void changeFlags(Match packets, long from, long to, Stage stage) {
        flows.add(
                PipelineTable.DRAIN,
                ConntrackFlows.LEAVING,
                packets.with(Field.CT_MARK, from, DRAIN_FLAGS),
                Cookie.of(Cookie.Kind.HANDOVER, pool.id(), 0),
                Instruction.ApplyActions.of(
                        stage.set(),
                        new Action.Conntrack(
                                zone,
                                PipelineTable.DRAIN.id(),
                                true,
                                List.of(new Action.SetField(Field.CT_MARK, to, DRAIN_FLAGS)))));
    }

    private long cookie(Cookie.Kind kind, ServedMember member) {
        return Cookie.of(kind, pool.id(), member.id());
    }
}
